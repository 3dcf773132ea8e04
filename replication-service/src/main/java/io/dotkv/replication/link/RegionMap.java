package io.dotkv.replication.link;

import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.layout.Regions;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.route.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The members by region, as one node sees them.
 *
 * @param region that of this node
 * @param members by region, in the order of their numbers. Members that are known to have no replication layer are left
 *     out, because they coordinate no writes and send no heartbeats
 * @param counted the regions that are to have replicas
 * @param complete those of them that have a replica of every partition. Only these can confirm all writes
 * @param hasNewcomer whether gossip shows a live node that is no member yet. It may have become one, and coordinate
 *     writes, before this node learns of that
 * @param departures how many members have left the cluster or were removed from it
 */
record RegionMap(
        NodeId self,
        String region,
        SortedMap<String, List<NodeId>> members,
        List<String> counted,
        List<String> complete,
        boolean hasNewcomer,
        int departures) {

    static RegionMap of(ClusterView view, Topology topology) {
        Regions regions = topology.agreement().state().regions();
        SortedMap<String, List<NodeId>> members = new TreeMap<>();
        for (RegisteredMember member : topology.agreement().state().members()) {
            List<NodeId> ofRegion = members.computeIfAbsent(regions.of(member.number()), _ -> new ArrayList<>());
            if (view.member(member.node())
                    .map(known -> known.addresses().replication().isPresent())
                    .orElse(true)) {
                ofRegion.add(member.node());
            }
        }
        List<String> counted = regions.replicas().regions();
        List<String> complete = counted.stream()
                .filter(region -> IntStream.range(0, topology.layout().partitions())
                        .mapToObj(number -> topology.layout().placementOf(new PartitionId(number)))
                        .allMatch(placement -> regions.within(placement.readers(), region).length > 0))
                .toList();
        boolean hasNewcomer = view.members().stream()
                .anyMatch(member -> member.health() == Health.ALIVE
                        && topology.agreement().numberOf(member.node()).isEmpty());
        ClusterState state = topology.agreement().state();
        int departures = state.nextNumber() - 1 - state.members().size();
        return new RegionMap(view.self(), topology.region(), members, counted, complete, hasNewcomer, departures);
    }

    List<NodeId> membersOf(String name) {
        return members.getOrDefault(name, List.of());
    }

    /** The regions that are to confirm the writes of this node. */
    List<String> destinations() {
        return complete.stream().filter(other -> !other.equals(region)).toList();
    }
}
