package io.dotkv.client.admin.cluster;

import io.dotkv.proto.cluster.v1.GiveUpRegionResponse;
import java.util.List;

/**
 * What it means to give up a region, see {@link ClusterAdmin#giveUp}. Of a region that had been given up before, only
 * the nodes are known.
 *
 * @param nodes the members in the region, in order of name
 * @param isGivenUp whether the region is given up
 * @param isWithoutMajority whether the other regions have only half of the acceptors of the cluster register. The
 *     region can then give them up in turn, which leaves two clusters
 * @param partitions how many partitions lose replicas
 * @param partitionsAtRisk how many have a majority of their replicas in the region, and so can lose strict writes and
 *     writes at {@code QUORUM}
 * @param downNodes the members of other regions that hold replicas and are down; moves may wait for them
 */
public record RegionLoss(
        List<String> nodes,
        boolean isGivenUp,
        boolean isWithoutMajority,
        int partitions,
        int partitionsAtRisk,
        List<String> downNodes) {
    static RegionLoss of(GiveUpRegionResponse loss) {
        return new RegionLoss(
                List.copyOf(loss.getNodesList()),
                loss.getGivenUp(),
                loss.getWithoutMajority(),
                loss.getPartitions(),
                loss.getPartitionsAtRisk(),
                List.copyOf(loss.getDownNodesList()));
    }
}
