package io.dotkv.replication.api;

import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import java.util.List;
import java.util.SortedMap;

/**
 * Asks the replicas in all regions whether they have these events. The value is the least number of replicas of one of
 * the partitions that have said so. It comes when the wanted number is reached, when all replicas that can be reached
 * have answered, or at the deadline.
 */
public record CountCopies(SortedMap<PartitionId, DotSet> events, int wanted, long deadlineNanos)
        implements Operation<Integer> {

    /** The roles were checked when the events were written. */
    @Override
    public List<Access> access() {
        return List.of();
    }
}
