package io.dotkv.simulation.invariant.member;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.layout.NumberedLayout;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.state.LayoutPlan;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.simulation.history.FinalState;
import io.dotkv.simulation.invariant.Invariant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** After faults, every partition has its replicas where the members ask for them, and nowhere else. */
public final class PartitionsArePlaced implements Invariant {
    @Override
    public String sentence() {
        return "After faults every partition is held by the members that are to hold it, and by no others.";
    }

    @Override
    public void rested(FinalState rest, Verdict verdict) {
        rest.views().values().stream()
                .flatMap(view -> view.agreement().stream())
                .distinct()
                .forEach(agreement -> check(agreement, rest, verdict));
    }

    private static void check(Agreement agreement, FinalState rest, Verdict verdict) {
        NumberedLayout layout = agreement.state().layout();
        List<PartitionId> moving = layout.which(Placement::isMoving);
        if (!moving.isEmpty()) {
            verdict.violated("partitions still move: "
                    + moving.stream()
                            .map(partition -> partition + " " + layout.placementOf(partition.number()))
                            .toList());
            return;
        }
        var targets = LayoutPlan.of(agreement.state(), member -> true);
        if (!targets.isEmpty()) {
            verdict.violated("partitions have still to move: " + targets);
        }
        for (int number = 0; number < agreement.layout().partitions(); number++) {
            PartitionId partition = new PartitionId(number);
            Set<NodeId> wanted = new TreeSet<>(agreement.layout().holdersOf(partition));
            Set<NodeId> found = new TreeSet<>();
            rest.replicas().stream()
                    .filter(replica -> replica.partition().equals(partition))
                    .forEach(replica -> found.add(replica.node()));
            if (!wanted.equals(found)) {
                verdict.violated("partition " + partition + " is held by " + found + ", and is to be by " + wanted);
            }
        }
    }
}
