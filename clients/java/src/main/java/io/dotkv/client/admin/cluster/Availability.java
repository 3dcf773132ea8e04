package io.dotkv.client.admin.cluster;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.IntStream;

/**
 * What the partitions of a cluster can serve with the nodes that are up.
 *
 * @param partitions how many partitions there are
 * @param replicas how many replicas a partition has; of the one that has the fewest
 * @param wantedReplicas how many each is to have when there are enough nodes
 * @param whole how many partitions have all their replicas working
 * @param withQuorum how many have a majority of them working, the whole ones included
 * @param withoutReplica how many have none
 * @param singleCopies how many depend on one disk
 * @param up the nodes of the layout that are up, by name
 * @param down those that are members and not up
 * @param departed those that are no longer members, with the number of replicas that they still have in the layout
 */
public record Availability(
        int partitions,
        int replicas,
        int wantedReplicas,
        int whole,
        int withQuorum,
        int withoutReplica,
        SingleCopies singleCopies,
        SortedMap<String, VotingStatus> up,
        SortedSet<String> down,
        SortedMap<String, Integer> departed) {
    /**
     * Judges a layout. {@link ClusterAdmin#status} does this for the cluster as it is. With fewer nodes up, it
     * tells what would be left if those were stopped.
     *
     * @param layout for each partition the names of the nodes that answer its reads
     * @param up the members that are up
     * @param departed the nodes that are no longer members
     * @param wantedReplicas how many replicas each partition is to have
     */
    public static Availability of(
            List<List<String>> layout, Map<String, VotingStatus> up, Set<String> departed, int wantedReplicas) {
        List<PartitionLayout.Partition> partitions = IntStream.range(0, layout.size())
                .mapToObj(number -> new PartitionLayout.Partition(
                        number, layout.get(number), List.of(), List.of(), PartitionLayout.Phase.STABLE))
                .toList();
        return new ReplicaCount(up, Map.of(), departed).in(partitions, wantedReplicas);
    }

    /** Whether every partition has a majority of its replicas. */
    public boolean serves() {
        return withQuorum == partitions;
    }

    /** Whether all replicas that the layout has are known to work. What cannot be seen is not taken for good. */
    public boolean isUnharmed() {
        return down.isEmpty() && departed.isEmpty() && up.values().stream().allMatch(VotingStatus::isComplete);
    }

    /** Whether it is unharmed, and every partition has as many replicas as it is to have. */
    public boolean isWhole() {
        return isUnharmed() && replicas == wantedReplicas;
    }

    /**
     * The partitions of which one lost disk would lose data: those with one replica, and those of which only one
     * replica is up and votes.
     *
     * @param partitions how many there are
     * @param isExact false if that is an upper bound: of some node that catches up it is only known how many of its
     *     partitions do not vote, and not which
     */
    public record SingleCopies(int partitions, boolean isExact) {}
}
