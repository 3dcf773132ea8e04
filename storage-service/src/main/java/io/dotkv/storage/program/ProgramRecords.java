package io.dotkv.storage.program;

import io.dotkv.storage.api.CommittedProgram;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.shard.EngineHealth;
import java.util.ArrayList;
import java.util.List;

/**
 * The stored writes of the committed programs that no second replica is known to have. Each
 * is a {@link CommittedProgram} in the {@link RecordSlots} of kind 252. An obsolete one is only sent once more.
 *
 * <p>Any thread.
 */
final class ProgramRecords {
    private static final int KIND = 252;

    private final RecordSlots slots;

    record Stored(RecordSlots slots, int slot, CommittedProgram program) {
        byte[] key() {
            return slots.keyOf(slot);
        }
    }

    ProgramRecords(Engine engine, EngineHealth engineHealth) {
        this.slots = new RecordSlots(engine, engineHealth, KIND);
    }

    /**
     * Reads the records that earlier processes have left. A program whose record is damaged reaches the other replicas
     * by pulls.
     */
    List<Stored> load() {
        List<Stored> found = new ArrayList<>();
        slots.load(
                "a script or transaction",
                (slot, record) -> found.add(new Stored(slots, slot, CommittedProgram.decode(record))));
        return found;
    }

    /** Gives a program a slot. The caller stores it in the batch of its commit. */
    Stored place(CommittedProgram program) {
        return new Stored(slots, slots.take(), program);
    }

    void release(Stored record) {
        slots.release(record.slot);
    }

    boolean hasObsolete() {
        return slots.hasObsolete();
    }

    void deleteObsolete() {
        slots.deleteObsolete();
    }
}
