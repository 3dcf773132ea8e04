package io.dotkv.storage.api;

import io.dotkv.kernel.PartitionId;
import java.util.List;

/**
 * A partition of which a storage has a replica.
 *
 * @param partition the partition
 * @param placement the placement number that gave the partition its present replicas: requests made under an older one
 *     are refused
 * @param joining whether the replica is a new one under this placement, which catches up before it votes
 * @param peers the numbers of the other members that have a replica: what all of them have confirmed leaves the log
 * @param donors from whom a replica without a vote must pull before it votes
 */
public record HeldPartition(
        PartitionId partition, long placement, boolean joining, List<Integer> peers, Donors donors) {
    public HeldPartition {
        peers = List.copyOf(peers);
    }

    /**
     * The replicas from which another one can fill itself.
     *
     * @param nodes the numbers of their nodes
     * @param needed from how many of them, while they vote, it must have pulled: N − W + 1 for a majority W, and 0 when
     *     there are no others
     */
    public record Donors(List<Integer> nodes, int needed) {
        public Donors {
            nodes = List.copyOf(nodes);
        }
    }
}
