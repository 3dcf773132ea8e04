package io.dotkv.cluster.admin;

import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.DepartedMember;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.cluster.api.state.StateChange.Refusal;
import io.dotkv.cluster.api.state.Survivors;
import io.dotkv.kernel.NodeId;
import java.util.List;
import java.util.function.Predicate;

/**
 * What it means to give up a region. Of a region that was given up before, only the nodes are known.
 *
 * @param nodes the members in the region, in order of name
 * @param isWithoutMajority whether only half of the acceptors is left
 * @param partitions how many partitions lose replicas
 * @param partitionsAtRisk how many can lose strict writes and writes at {@code QUORUM}
 * @param down the members of other regions that hold replicas and are not alive
 */
public record GiveUpPlan(
        List<NodeId> nodes,
        boolean isGivenUp,
        boolean isWithoutMajority,
        int partitions,
        int partitionsAtRisk,
        List<NodeId> down) {
    /** @throws NotAgreedException if the node of this view cannot give the region up */
    static GiveUpPlan of(ClusterView view, String region) {
        ClusterState state = ClusterAdmin.agreementOf(view).state();
        if (state.regions().givenUp().contains(region)) {
            List<NodeId> gone = state.departures().stream()
                    .filter(departed -> state.regions().named(departed.number()).equals(region))
                    .map(DepartedMember::node)
                    .sorted()
                    .toList();
            return new GiveUpPlan(gone, true, false, 0, 0, List.of());
        }
        Survivors survivors = new Survivors(state, region);
        List<NodeId> lost =
                survivors.lost().stream().map(RegisteredMember::node).toList();
        Predicate<NodeId> isLive =
                node -> view.member(node).filter(Member::isLive).isPresent();
        if (lost.contains(view.self())) {
            throw ClusterAdmin.refused(
                    Refusal.UNFIT,
                    "node " + view.self() + " is itself in the region " + region
                            + ". Ask a node of a region that stays");
        }
        lost.stream()
                .filter(isLive)
                .findFirst()
                .map(node -> "node " + node + " of the region " + region
                        + " is alive. A region that can be reached is drained without loss, with \"dotkv cluster replicas "
                        + region + "=0\". Otherwise wait until all its nodes are seen as dead")
                .or(survivors::objection)
                .or(() -> survivors.objection(isLive))
                .ifPresent(why -> {
                    throw ClusterAdmin.refused(Refusal.UNFIT, why);
                });
        List<NodeId> down = state.members().stream()
                .filter(member -> state.layout().isHolder(member.number()))
                .map(RegisteredMember::node)
                .filter(node -> !lost.contains(node) && !isLive.test(node))
                .toList();
        return new GiveUpPlan(
                lost, false, !survivors.haveMajority(), survivors.partitions(), survivors.partitionsAtRisk(), down);
    }

    GiveUpPlan done() {
        return new GiveUpPlan(nodes, true, isWithoutMajority, partitions, partitionsAtRisk, down);
    }
}
