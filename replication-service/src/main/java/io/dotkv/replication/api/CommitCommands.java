package io.dotkv.replication.api;

import java.util.List;

/**
 * Finishes commands that have only staged their changes: all replicas that ran them make the changes durable at the
 * same time, and the changes are then sent to the other replicas. The value is the least number of replicas that have
 * confirmed a change. After a failure, each change may or may not take effect. {@linkplain CommitMode#ATOMIC atomic}
 * changes take effect together, and none does if the result is not applied.
 *
 * @param holder as the commands had it
 * @param instantMillis as the commands had it
 */
public record CommitCommands(
        StagedWrites staged, Consistency level, long holder, long instantMillis, long deadlineNanos)
        implements Operation<Integer> {

    /** The roles were checked when the commands ran. */
    @Override
    public List<Access> access() {
        return List.of();
    }

    @Override
    public boolean isFollowUp() {
        return true;
    }
}
