package io.dotkv.simulation.machine;

import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.replica.store.StorageRecord;
import java.util.Optional;

/** What an engine has on a disk, and how the writes of its process go wrong. One thread. */
public interface EngineData extends WriteFaults {
    /** The engine of a new process. That of the one before is not used any more. */
    Engine open(Scheduler background);

    /** The process has ended, and what it had not synced may be gone. */
    void losePower();

    /** The process has ended, and the end of a journal is gone, synced or not. Nothing, if there is no journal. */
    default void loseJournalTail() {}

    /** All that was written until now. Whether it is synced is left open. */
    EngineData copy();

    /** Data of the same kind that has nothing. */
    EngineData empty();

    /** What says how old the data is, while no process uses it. */
    Optional<StorageRecord> record();

    /** Whether a test or a fault has damaged it. */
    default boolean wasDamaged() {
        return false;
    }

    /** Gives back the memory of the last process. */
    void close();
}
