package io.dotkv.storage.api;

import io.dotkv.kernel.PartitionId;
import java.util.List;
import java.util.Optional;

/**
 * A partition of which a storage has a replica.
 *
 * @param partition the partition
 * @param placement the placement number that gave the partition its present replicas: requests made under an older one
 *     are refused
 * @param joining whether the replica is a new one under this placement, which catches up before it votes
 * @param peers the numbers of the other members that have a replica: what all of them have confirmed leaves the log
 * @param donors from whom a replica without a vote must pull before it votes
 * @param regional where the peers are; empty in a cluster without regions
 */
public record HeldPartition(
        PartitionId partition,
        long placement,
        boolean joining,
        List<Integer> peers,
        Donors donors,
        Optional<Regional> regional) {
    public HeldPartition {
        peers = List.copyOf(peers);
    }

    /** In a cluster without regions. */
    public HeldPartition(PartitionId partition, long placement, boolean joining, List<Integer> peers, Donors donors) {
        this(partition, placement, joining, peers, donors, Optional.empty());
    }

    /**
     * The peers of a replica by region.
     *
     * @param donors from whom it must pull to have the local writes of its region
     * @param near the peers in its own region
     * @param far the peers in each other region, without those that are still joining
     * @param isMovingToSurvivors whether the partition leaves a region that was given up, so that the donors of the
     *     partition together have all that is left
     */
    public record Regional(Donors donors, List<Integer> near, List<List<Integer>> far, boolean isMovingToSurvivors) {
        public Regional {
            near = List.copyOf(near);
            far = far.stream().map(List::copyOf).toList();
        }

        /** While no region is being given up. */
        public Regional(Donors donors, List<Integer> near, List<List<Integer>> far) {
            this(donors, near, far, false);
        }

        public boolean isFar(int node) {
            return far.stream().anyMatch(region -> region.contains(node));
        }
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
