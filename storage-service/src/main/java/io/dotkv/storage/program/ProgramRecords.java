package io.dotkv.storage.program;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.CommittedProgram;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.shard.EngineHealth;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stored writes of the committed programs that no second replica is known to have. A record lies in a numbered
 * slot. The next program overwrites an obsolete one, so under load nothing has to be deleted. An obsolete record that a
 * crash leaves is only sent once more.
 *
 * <pre>
 * key    2 bytes partition 65,535, byte 252, 4 bytes slot
 * value  {@link CommittedProgram}; empty for one that a {@link DecisionTask} has ended
 * </pre>
 *
 * <p>Any thread.
 */
final class ProgramRecords {
    private static final Logger LOG = LoggerFactory.getLogger(ProgramRecords.class);
    private static final byte[] START = {(byte) 0xff, (byte) 0xff, (byte) 0xfc};
    private static final byte[] END = {(byte) 0xff, (byte) 0xff, (byte) 0xfd};

    private final Engine engine;
    private final EngineHealth engineHealth;
    private final BitSet taken = new BitSet();
    private final ArrayDeque<Integer> obsolete = new ArrayDeque<>();

    record Stored(int slot, CommittedProgram program) {
        byte[] key() {
            return keyOf(slot);
        }
    }

    ProgramRecords(Engine engine, EngineHealth engineHealth) {
        this.engine = engine;
        this.engineHealth = engineHealth;
    }

    private static byte[] keyOf(int slot) {
        return ByteBuffer.allocate(START.length + Integer.BYTES)
                .put(START)
                .putInt(slot)
                .array();
    }

    /**
     * Reads the records that earlier processes have left. A program whose record is damaged reaches the other replicas
     * by pulls.
     */
    synchronized List<Stored> load() {
        List<Stored> found = new ArrayList<>();
        try (Cursor records = engine.scan(START, END)) {
            while (records.next()) {
                int slot = ByteBuffer.wrap(records.key()).getInt(START.length);
                taken.set(slot);
                try {
                    if (records.value().length == 0) {
                        obsolete.add(slot);
                    } else {
                        found.add(new Stored(slot, CommittedProgram.decode(Bytes.wrap(records.value()))));
                    }
                } catch (MalformedException e) {
                    LOG.warn("The record of a script or transaction is damaged: {}", e.getMessage());
                    obsolete.add(slot);
                }
            }
        } catch (DamagedDataException e) {
            LOG.warn("The records of scripts and transactions are damaged: {}", e.getMessage());
        }
        return found;
    }

    /** Gives a program a slot. The caller stores it in the batch of its commit. */
    synchronized Stored place(CommittedProgram program) {
        int slot = obsolete.isEmpty() ? taken.nextClearBit(0) : obsolete.pop();
        taken.set(slot);
        return new Stored(slot, program);
    }

    /** Stores a tentative program as a final one, and waits for the disk. Null if that has failed. */
    @Nullable
    Stored makeFinal(Stored tentative) {
        Stored record = new Stored(tentative.slot, tentative.program.asFinal());
        Engine.Batch batch = new Engine.Batch();
        batch.put(record.key(), record.program.encode().array());
        try {
            engine.write(batch, true);
            return record;
        } catch (EngineException e) {
            engineHealth.fail(e);
            return null;
        }
    }

    /** Waits for the disk, also if batches do not. Returns false if that has failed. */
    boolean sync() {
        return engineHealth.sync();
    }

    synchronized void release(Stored record) {
        obsolete.push(record.slot);
    }

    synchronized boolean hasObsolete() {
        return !obsolete.isEmpty();
    }

    /** A slot is used again only after its deletion is written, which would otherwise hit the next record. */
    void deleteObsolete() {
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
