package io.dotkv.replication.api;

import java.util.List;

/**
 * Finishes commands that have only staged their changes: all replicas that ran them make the changes durable at the
 * same time, and the changes are then sent to the other replicas. The result is the least number of replicas that have
 * confirmed a change. After a failure, each change may or may not take effect. {@linkplain CommitMode#ATOMIC Atomic}
 * changes take effect together, and none does if the result is {@link Result.NotApplied}.
 *
 * @param holder the number that identifies the program's latches, as in the {@link RunCommands} that staged the changes
 * @param instantMillis the wall time at which those commands took place
 * @param epochs those in which the commands of the program have run
 */
public record CommitCommands(
        StagedWrites staged,
        Consistency level,
        long holder,
        long instantMillis,
        long deadlineNanos,
        ProgramEpochs epochs)
        implements Operation<Integer> {

    /** A commit needs no role, because the roles were checked when the commands ran. */
    @Override
    public List<Access> access() {
        return List.of();
    }

    @Override
    public boolean isFollowUp() {
        return true;
    }
}
