package io.dotkv.simulation.invariant.member;

import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.DepartedMember;
import io.dotkv.kernel.NodeId;
import io.dotkv.simulation.history.FinalState;
import io.dotkv.simulation.invariant.Invariant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** After an acknowledged leave or removal, no node has that instance as a member at the end. */
public final class DeparturesStay implements Invariant {
    private final Map<Integer, NodeId> gone = new TreeMap<>();

    @Override
    public String sentence() {
        return "A node that left or was removed never becomes a member again.";
    }

    @Override
    public void departed(Cluster.Departed departed, Verdict verdict) {
        gone.put(departed.number(), departed.node());
    }

    @Override
    public void rested(FinalState rest, Verdict verdict) {
        rest.views().forEach((at, view) -> gone.forEach((number, node) -> check(at, view, number, node, verdict)));
    }

    private static void check(NodeId at, ClusterView view, int number, NodeId node, Verdict verdict) {
        ClusterState state = view.agreement().orElseThrow().state();
        Optional<DepartedMember> departure = state.departures().stream()
                .filter(one -> one.number() == number && one.node().equals(node))
                .findFirst();
        if (departure.isEmpty()) {
            verdict.violated("at " + at + " nothing is known of the departure of " + node + ", number " + number);
        } else if (state.members().stream().anyMatch(member -> member.number() == number)) {
            verdict.violated(node + ", number " + number + ", has departed and is a member at " + at);
        } else if (view.member(node)
                .filter(member -> member.instance().equals(departure.get().instance()))
                .isPresent()) {
            verdict.violated(node + ", number " + number + ", has departed and is listed at " + at);
        }
    }
}
