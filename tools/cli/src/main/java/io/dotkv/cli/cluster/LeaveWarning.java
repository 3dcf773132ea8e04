package io.dotkv.cli.cluster;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.client.admin.cluster.MemberInfo;
import io.dotkv.client.admin.cluster.RegionInfo;
import java.util.List;
import java.util.Optional;

/**
 * Warns when a node that leaves takes a replica with it, because too few others can hold its partitions.
 *
 * @param members as they were before the node was asked to leave
 */
record LeaveWarning(List<MemberInfo> members, RegionInfo regions, String leaving) {

    /** @param wantedInAll the number of replicas, which is that of the node's region instead once regions are on */
    Optional<String> sentence(int wantedInAll, boolean isForced) {
        String region = regions.regionOf(leaving);
        int wanted = regions.isOn() ? regions.replicas().of(region) : wantedInAll;
        List<MemberInfo> others = members.stream()
                .filter(member -> member.number().isPresent() && !member.node().equals(leaving))
                .filter(member -> !member.isLeaving() && member.capacity().orElse(1) > 0)
                .filter(member ->
                        !regions.isOn() || regions.regionOf(member.node()).equals(region))
                .toList();
        long holders = others.stream().filter(member -> !awaitsCount(member)).count();
        if (holders >= wanted) {
            return Optional.empty();
        }
        String where = regions.isOn() ? " in " + region : "";
        String remedy = holders < others.size()
                ? " The nodes of a new region get no data until regions are on. Restart the other nodes with --region"
                : " Add a node" + where;
        return Optional.of("warning: each partition will have " + DisplayText.count(holders, "replica", "replicas")
                + where + " instead of " + wanted + "."
                + (holders <= 2 ? " Requests at quorum" + where + " will fail while any one node is down." : "")
                + remedy + (isForced ? "." : ", or keep this one with --cancel."));
    }

    /** While regions are off, a node with a region gets partitions only if a holder has named that region too. */
    private boolean awaitsCount(MemberInfo member) {
        String region = regions.regionOf(member.node());
        return !regions.isOn()
                && !region.isEmpty()
                && members.stream()
                        .noneMatch(other -> other.partitions() > 0
                                && regions.regionOf(other.node()).equals(region));
    }
}
