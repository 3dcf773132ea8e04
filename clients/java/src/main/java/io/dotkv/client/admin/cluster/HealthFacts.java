package io.dotkv.client.admin.cluster;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What one node knows of a cluster that has formed. A {@link HealthVerdict} follows from it.
 *
 * @param regions that node, and all members with their regions; also in a cluster without regions
 * @param partitions the layout
 * @param wantedReplicas how many replicas each partition is to have
 * @param up the members that are up
 * @param votes what their storages say, by name. A storage that has not answered is missing.
 * @param departed the nodes that are no longer members
 * @param cutOff the regions to which the link from the region of that node is down
 */
public record HealthFacts(
        RegionInfo regions,
        List<PartitionLayout.Partition> partitions,
        int wantedReplicas,
        Set<String> up,
        Map<String, ReplicaVotes> votes,
        Set<String> departed,
        Set<String> cutOff) {}
