package io.dotkv.simulation.workload;

import io.dotkv.replication.api.Consistency;
import io.dotkv.simulation.machine.SimulatedNode;
import java.util.List;

/**
 * Which nodes some clients call, and at which level.
 *
 * @param regions those that have replicas when the cluster forms, and are not given up; none without regions
 * @param local the regions whose nodes are called at LOCAL_QUORUM. All others are called at QUORUM
 * @param calmRoundTripNanos that of the shortest link, if nothing fails but the links; 0 in other runs
 */
public record ClientPlace(
        List<SimulatedNode> called, List<String> regions, List<String> local, long calmRoundTripNanos) {
    ClientPlace in(String region) {
        return new ClientPlace(
                called.stream().filter(node -> node.region().equals(region)).toList(),
                regions,
                local,
                calmRoundTripNanos);
    }

    Consistency levelAt(SimulatedNode node) {
        return local.contains(node.region()) ? Consistency.LOCAL_QUORUM : Consistency.QUORUM;
    }
}
