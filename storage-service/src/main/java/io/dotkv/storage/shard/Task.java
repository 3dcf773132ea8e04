package io.dotkv.storage.shard;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.replica.Replica;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A task that a shard runs on one of its replicas. Every task ends with exactly one of its three ends.
 *
 * <p>{@link #stage} runs on the shard's thread. What follows it is called in order, but may be called later and on
 * another thread, so it uses of the replica only what any thread may.
 */
public interface Task {
    /** From so many elements on, work is long. */
    int MANY_ELEMENTS = 256;

    /** About how much memory the task holds while it waits. */
    long sizeBytes();

    /**
     * Stages the change. May end the task by refusing it; its other ends then mean nothing any more.
     *
     * @return the replica that was changed and whose next write this task waits for, or null when nothing was staged
     */
    @Nullable
    Replica stage();

    /** Whether the task waits for the next write although {@link #stage} has returned no replica. */
    default boolean awaitsWrite() {
        return false;
    }

    /** Whether its change must survive a loss of power before it ends, when the settings ask for that. */
    default boolean needsSync() {
        return true;
    }

    /** Whether a record on the disk has the change too, so that it need not even survive the end of the process. */
    default boolean isRecorded() {
        return false;
    }

    /**
     * The key that the task is going to write, if other replicas can acknowledge that write before it is durable here.
     */
    default @Nullable Key announcedKey() {
        return null;
    }

    /** Whether changes that were {@linkplain Shard#deferAlone deferred} may stay unwritten after this task. */
    default boolean leavesBatchOpen() {
        return false;
    }

    /** All partitions that the task uses. Empty if they are not known: then no task overtakes it. */
    default List<PartitionId> partitions() {
        return List.of();
    }

    /** Whether the task may be written before earlier tasks of other partitions. */
    default boolean mayOvertake() {
        return true;
    }

    /** Whether the {@linkplain Shard#closingTasks closing tasks} so far are staged before this one. */
    default boolean followsClosingTasks() {
        return false;
    }

    /** Whether the task is known to work on many elements. */
    default boolean isLong() {
        return false;
    }

    /** Whether {@link #staged} has to be called. */
    default boolean tellsWhenStaged() {
        return false;
    }

    /** Everything staged in the same batch is computed, and is being written. */
    default void staged() {}

    /** The batch is durable. */
    void durable();

    /** The batch failed, and with it the engine: what is on the disk is unknown. */
    void failed(String reason);

    /** The shard has not taken the task, or stops and has not begun it. */
    void refused(Refusal.Reason reason, String detail);
}
