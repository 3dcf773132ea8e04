package io.dotkv.cluster.register;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.Cluster.Departed;
import io.dotkv.cluster.api.NotAgreedException;
import io.dotkv.cluster.api.ProposalOutcome;
import io.dotkv.cluster.api.state.AcceptorId;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.DepartedMember.How;
import io.dotkv.cluster.api.state.LayoutPlan;
import io.dotkv.cluster.api.state.MemberChange;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.cluster.api.state.StateChange.Refusal;
import io.dotkv.kernel.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * The permanent removal of a member. A member that leaves on its own wish first gets another role: others take its
 * partitions and its place among the acceptors, and then it leaves.
 *
 * @param who whom it takes out
 * @param change the change to propose; none when the member has gone already
 */
public record Departure(Departed who, Optional<MemberChange> change) {
    /**
     * The departure of a member, or of one that has departed already.
     *
     * @param liveAcceptors the acceptors that are believed to be there; none to force it, whatever is lost
     * @throws NotAgreedException when there is no such member, or too much would be lost with it
     */
    public static Departure of(
            Optional<Agreement> known, NodeId node, How how, Optional<List<AcceptorId>> liveAcceptors) {
        Agreement agreement = known.orElseThrow(() -> refused(Refusal.NOT_A_MEMBER, "the cluster has not formed yet"));
        ClusterState state = agreement.state();
        int partitions = agreement.layout().heldBy(node).size();
        Optional<RegisteredMember> member = state.member(node);
        if (member.isEmpty()) {
            return new Departure(departed(state, node, partitions), Optional.empty());
        }
        boolean isForced = liveAcceptors.isEmpty();
        boolean isAcceptor = state.acceptors().contains(member.get().asAcceptor());
        if (how == How.LEFT
                && !isForced
                && (partitions > 0 || isAcceptor || member.get().isFallback())) {
            if (partitions > 0) {
                checkOthersCanHold(state, node);
            }
            return new Departure(
                    new Departed(node, member.get().number(), partitions),
                    Optional.of(new MemberChange.SetLeaving(node, member.get().instance(), true)));
        }
        liveAcceptors.ifPresent(live -> checkAcceptors(state, node, live));
        String instance = member.get().instance();
        MemberChange change = switch (how) {
            case LEFT -> new MemberChange.Leave(node, instance, isForced);
            case REMOVED -> new MemberChange.Remove(node, instance, isForced);
        };
        return new Departure(new Departed(node, member.get().number(), partitions), Optional.of(change));
    }

    private static Departed departed(ClusterState state, NodeId node, int partitions) {
        return state.departures().reversed().stream()
                .filter(gone -> gone.node().equals(node))
                .findFirst()
                .map(gone -> new Departed(node, gone.number(), partitions))
                .orElseThrow(() -> refused(
                        Refusal.NOT_A_MEMBER,
                        node + " is no member of the cluster; its members are "
                                + state.members().stream()
                                        .map(RegisteredMember::node)
                                        .toList()));
    }

    private static void checkOthersCanHold(ClusterState state, NodeId node) {
        String region = state.regions().of(state.member(node).orElseThrow().number());
        List<RegisteredMember> others = state.members().stream()
                .filter(other -> !other.node().equals(node)
                        && other.role().canHold()
                        && state.regions().of(other.number()).equals(region))
                .toList();
        if (!others.isEmpty() && others.stream().allMatch(other -> LayoutPlan.awaitsCount(state, other))) {
            throw refused(
                    Refusal.UNFIT,
                    "no other member can hold the partitions of " + node
                            + ", because the others are in a region that gets no data until regions are on. Restart "
                            + node
                            + " with --region "
                            + state.regions().named(others.getFirst().number()) + " first");
        }
        if (state.replicasIn(region) > 0 && others.isEmpty()) {
            throw refused(
                    Refusal.UNFIT,
                    region.isEmpty()
                            ? "no other member can hold the partitions of " + node + "; start another node first, or "
                                    + MemberChange.FORCE
                            : "no other member of the region " + region + " can hold the partitions of " + node
                                    + "; start another node there, or drain the region with \"dotkv cluster replicas "
                                    + region + "=0\"");
        }
    }

    private static void checkAcceptors(ClusterState state, NodeId node, List<AcceptorId> liveAcceptors) {
        int acceptors = state.acceptors().present().size();
        long left = liveAcceptors.stream()
                .filter(acceptor -> !acceptor.node().equals(node))
                .count();
        if (left <= acceptors / 2) {
            throw refused(
                    Refusal.UNFIT,
                    "without " + node + " too few of the " + acceptors
                            + " acceptors of the cluster register would remain to agree on changes; start the "
                            + "other nodes first, or " + MemberChange.FORCE);
        }
    }

    static NotAgreedException refused(Refusal reason, String sentence) {
        return new NotAgreedException(new ProposalOutcome.Refused(reason, sentence), sentence);
    }
}
