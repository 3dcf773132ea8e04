package io.dotkv.client.admin.cluster;

import io.dotkv.proto.cluster.v1.GetClusterResponse;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The regions of a cluster, as one node sees them.
 *
 * @param answeredBy the name of the node that sees them so
 * @param replicas how many replicas of each partition the regions are to have. There are no numbers until all members
 *     that hold partitions have a region.
 * @param members the region of each member, by its name; empty for a member without a region
 */
public record RegionInfo(String answeredBy, ReplicasByRegion replicas, SortedMap<String, String> members) {
    /** Of a cluster in which no member has a region. */
    public static final RegionInfo NONE = decode(GetClusterResponse.getDefaultInstance());

    static RegionInfo decode(GetClusterResponse cluster) {
        SortedMap<String, String> members = new TreeMap<>();
        cluster.getMembersList().forEach(member -> members.put(member.getNode(), member.getRegion()));
        return new RegionInfo(
                cluster.getAnsweredBy(),
                ReplicasByRegion.decode(cluster.getRegionsList()),
                Collections.unmodifiableSortedMap(members));
    }

    /** Whether the cluster places its replicas by region. Its default level is then {@code LOCAL_QUORUM}. */
    public boolean isOn() {
        return !replicas.byRegion().isEmpty();
    }

    /** The regions that have replicas, in their order, and then those that only have members, in order of name. */
    public List<String> names() {
        return Stream.concat(
                        replicas.byRegion().keySet().stream(),
                        members.values().stream().sorted())
                .filter(region -> !region.isEmpty())
                .distinct()
                .toList();
    }

    /** The region of a member; empty if it has none, or is no member. */
    public String regionOf(String node) {
        return members.getOrDefault(node, "");
    }

    /** The members of a region, in order of name. The empty name gives those without a region. */
    public List<String> membersOf(String region) {
        return members.keySet().stream()
                .filter(node -> regionOf(node).equals(region))
                .toList();
    }
}
