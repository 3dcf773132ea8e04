package io.dotkv.storage.identity;

import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import java.util.Optional;

/**
 * Keeps the identity in an engine that is not durable, so that it lasts exactly as long as the data: both outlive a
 * planned stop, and neither outlives a kill.
 */
public final class EngineIdentityStore implements IdentityStore {
    /** Of the storage as a whole, before the hints. */
    private static final byte[] PLACE = {(byte) 0xff, (byte) 0xff, (byte) 0xfd};

    private final Engine engine;

    public EngineIdentityStore(Engine engine) {
        this.engine = engine;
    }

    @Override
    public Optional<Identity> load() {
        byte[] encoded = engine.get(PLACE);
        try {
            return encoded == null ? Optional.empty() : Optional.of(Identity.decode(encoded));
        } catch (MalformedException e) {
            throw new EngineException("cannot read the identity of the data: " + e.getMessage(), e);
        }
    }

    @Override
    public boolean isAccepted() {
        return false;
    }

    /** Such an engine loads no copy. */
    @Override
    public boolean isCopy() {
        return false;
    }

    @Override
    public void save(Identity identity) {
        Engine.Batch batch = new Engine.Batch();
        batch.put(PLACE, identity.encode());
        engine.write(batch, true);
    }
}
