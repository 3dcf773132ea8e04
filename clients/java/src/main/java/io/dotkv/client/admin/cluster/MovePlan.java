package io.dotkv.client.admin.cluster;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/**
 * The moves that would fit the layout to the members.
 *
 * @param id names exactly these moves for {@link ClusterAdmin#rebalance(String)}; empty if there are none
 * @param layoutVersion the version of the layout that they start from
 * @param moves the partitions that would move, in order
 * @param replicas how many replicas a partition would have; of the one with the fewest
 * @param wantedReplicas how many each is to have
 * @param isSafe whether the change needs no force, and each partition that would move has a live majority
 * @param reason why it is not safe, for people
 * @param copies what the nodes would copy, in order of name
 * @param estimate about how long that takes in an idle cluster
 */
public record MovePlan(
        String id,
        long layoutVersion,
        List<PartitionLayout.Partition> moves,
        int replicas,
        int wantedReplicas,
        boolean isSafe,
        String reason,
        List<Copy> copies,
        Duration estimate) {
    /** Whether all disks have enough space, as far as is known. */
    public boolean fits() {
        return copies.stream().allMatch(Copy::fits);
    }

    /**
     * What one node would copy.
     *
     * @param node its name
     * @param keys about how many keys
     * @param bytes about how many bytes
     * @param freeBytes the free space on its disk; empty if it has no disk, or did not answer
     * @param fits false if its disk is known to lack the space, with a reserve for compactions
     */
    public record Copy(String node, long keys, long bytes, OptionalLong freeBytes, boolean fits) {}
}
