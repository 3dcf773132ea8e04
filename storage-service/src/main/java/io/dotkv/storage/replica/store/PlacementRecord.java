package io.dotkv.storage.replica.store;

import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.View;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The placement numbers of a replica: the one under which it was made, and the newest that it knows. Durable in the
 * engine before anybody is told of it, so that a replica refuses what is older also after a restart.
 *
 * <p>{@link #learn} from any thread, one call after the other; everything else on the shard's.
 */
public final class PlacementRecord {
    private final long made;
    private volatile long known;
    private volatile long learned;
    private boolean written;
    private Runnable onChange = () -> {};

    private PlacementRecord(long made, long known, boolean written) {
        this.made = made;
        this.known = known;
        this.learned = known;
        this.written = written;
    }

    /** The record of a replica that is made now. */
    public static PlacementRecord first(long placement) {
        return new PlacementRecord(placement, placement, false);
    }

    /** What the engine has. */
    public static PlacementRecord read(View view, EngineKeys keys) {
        byte @Nullable [] found = view.get(keys.placement());
        if (found == null) {
            return new PlacementRecord(0, 0, true);
        }
        ByteBuffer numbers = ByteBuffer.wrap(found);
        return new PlacementRecord(numbers.getLong(), numbers.getLong(), true);
    }

    /** Sets who is told when there may be something to write. */
    public void onChange(Runnable listener) {
        onChange = listener;
    }

    /** The placement number under which the replica was made; 0 when that is not known. */
    public long made() {
        return made;
    }

    /** The newest placement number of the partition that is staged or durable here. */
    public long known() {
        return known;
    }

    /** The partition has this placement number now. The next batch takes it. */
    public void learn(long placement) {
        learned = Math.max(learned, placement);
        onChange.run();
    }

    /** Whether the next batch has a newer number than the engine. */
    public boolean isChanging() {
        return !written || learned > known;
    }

    /**
     * Takes the newest number: requests that were made under an older one are refused from now on.
     *
     * @return whether there was a newer one
     */
    public boolean addTo(Engine.Batch batch, EngineKeys keys) {
        boolean isNewer = isChanging();
        if (isNewer) {
            known = Math.max(known, learned);
            written = true;
            batch.put(
                    keys.placement(),
                    ByteBuffer.allocate(16).putLong(made).putLong(known).array());
        }
        return isNewer;
    }
}
