package io.dotkv.replication.api;

import com.google.common.collect.ImmutableSortedMap;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import java.util.List;

/**
 * Which nodes run the commands of some partitions for one region, by what the replicas have promised.
 *
 * @param vacant the number of partitions whose next command chooses a home
 * @param unknown the number of partitions for which no majority has answered
 */
public record HomeCensus(ImmutableSortedMap<PartitionId, NodeId> homes, int vacant, int unknown) {
    public static final HomeCensus EMPTY = new HomeCensus(ImmutableSortedMap.of(), 0, 0);

    /** Joins counts that have no partition in common. */
    public static HomeCensus sum(List<HomeCensus> parts) {
        ImmutableSortedMap.Builder<PartitionId, NodeId> homes = ImmutableSortedMap.naturalOrder();
        parts.forEach(part -> homes.putAll(part.homes));
        return new HomeCensus(
                homes.buildOrThrow(),
                parts.stream().mapToInt(HomeCensus::vacant).sum(),
                parts.stream().mapToInt(HomeCensus::unknown).sum());
    }
}
