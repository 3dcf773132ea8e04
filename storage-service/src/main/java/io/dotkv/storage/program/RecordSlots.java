package io.dotkv.storage.program;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.shard.EngineHealth;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Short-lived records in the engine. Each lies in a numbered slot. The next record overwrites an obsolete one, so under
 * load nothing has to be deleted. A crash can leave obsolete records.
 *
 * <pre>
 * key    2 bytes partition 65,535, byte for the kind of record, 4 bytes slot
 * value  the record; empty for none
 * </pre>
 *
 * <p>Any thread.
 */
public final class RecordSlots {
    private static final Logger LOG = LoggerFactory.getLogger(RecordSlots.class);

    private final Engine engine;
    private final EngineHealth engineHealth;
    private final byte[] start;
    private final byte[] end;
    private final BitSet taken = new BitSet();
    private final ArrayDeque<Integer> obsolete = new ArrayDeque<>();

    public interface Loader {
        void take(int slot, Bytes record) throws MalformedException;
    }

    public RecordSlots(Engine engine, EngineHealth engineHealth, int kind) {
        this.engine = engine;
        this.engineHealth = engineHealth;
        this.start = new byte[] {(byte) 0xff, (byte) 0xff, (byte) kind};
        this.end = new byte[] {(byte) 0xff, (byte) 0xff, (byte) (kind + 1)};
    }

    public byte[] keyOf(int slot) {
        return ByteBuffer.allocate(start.length + Integer.BYTES)
                .put(start)
                .putInt(slot)
                .array();
    }

    /**
     * Reads the records that earlier processes have left, and returns false if it has skipped damaged ones.
     *
     * @param subject names one record in the log
     */
    public synchronized boolean load(String subject, Loader loader) {
        boolean isWhole = true;
        try (Cursor records = engine.scan(start, end)) {
            while (records.next()) {
                int slot = ByteBuffer.wrap(records.key()).getInt(start.length);
                taken.set(slot);
                try {
                    if (records.value().length == 0) {
                        obsolete.add(slot);
                    } else {
                        loader.take(slot, Bytes.wrap(records.value()));
                    }
                } catch (MalformedException e) {
                    LOG.warn("The record of {} is damaged: {}", subject, e.getMessage());
                    isWhole = false;
                    obsolete.add(slot);
                }
            }
        } catch (DamagedDataException e) {
            LOG.warn("The record of {} is damaged: {}", subject, e.getMessage());
            isWhole = false;
        }
        return isWhole;
    }

    /** A free slot. The caller stores its record. */
    public synchronized int take() {
        int slot = obsolete.isEmpty() ? taken.nextClearBit(0) : obsolete.pop();
        taken.set(slot);
        return slot;
    }

    public synchronized void release(int slot) {
        obsolete.push(slot);
    }

    public synchronized boolean hasObsolete() {
        return !obsolete.isEmpty();
    }

    /** A slot is used again only after its deletion is written, which would otherwise hit the next record. */
    public void deleteObsolete() {
        List<Integer> slots;
        synchronized (this) {
            slots = List.copyOf(obsolete);
            obsolete.clear();
        }
        if (slots.isEmpty() || engineHealth.failure() != null) {
            return;
        }
        Engine.Batch batch = new Engine.Batch();
        slots.forEach(slot -> batch.delete(keyOf(slot)));
        try {
            engine.write(batch, false);
        } catch (EngineException e) {
            engineHealth.fail(e);
        }
        synchronized (this) {
            slots.forEach(taken::clear);
        }
    }
}
