package io.dotkv.cluster.admin;

import com.google.common.hash.Hashing;
import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.NotAgreedException;
import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.cluster.api.layout.NumberedLayout;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.cluster.api.state.AcceptorId;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.DepartedMember;
import io.dotkv.cluster.api.state.LayoutChange;
import io.dotkv.cluster.api.state.LayoutPlan;
import io.dotkv.cluster.api.state.MemberChange;
import io.dotkv.cluster.api.state.MemberRole;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.cluster.api.state.StateChange.Refusal;
import io.dotkv.cluster.register.Departure;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The moves that fit the layout to the members, as they are or after a change. Pure.
 *
 * @param layout the layout that the moves start from
 * @param targets the partitions that move, each with the numbers of the members that are to hold it
 * @param replicas the number of replicas of a partition after the moves; of the one that has the fewest
 * @param wanted the number of replicas that each partition is to have
 * @param objection why the change is refused, or acknowledged writes would not be safe; empty if all is well
 */
public record PlannedMoves(
        Layout layout,
        SortedMap<PartitionId, List<Integer>> targets,
        int replicas,
        int wanted,
        Optional<String> objection) {
    /** The moves for the members as they are. */
    public static PlannedMoves of(ClusterView view) {
        return after(view);
    }

    /** The moves after each partition is to have another number of replicas. */
    public static PlannedMoves withReplicas(ClusterView view, int wanted) {
        int present = ClusterAdmin.agreementOf(view).state().layout().replicas();
        return after(view, new LayoutChange.SetWantedReplicas(present, wanted));
    }

    /** The same for some regions. */
    public static PlannedMoves withReplicas(ClusterView view, RegionReplicas change) {
        return after(view, ClusterAdmin.counts(view, change));
    }

    /**
     * The moves after a member leaves or is removed.
     *
     * @throws NotAgreedException when there is no such member
     */
    public static PlannedMoves without(ClusterView view, NodeId node, DepartedMember.How how) {
        Agreement agreement = ClusterAdmin.agreementOf(view);
        try {
            Optional<List<AcceptorId>> live = Optional.of(liveAcceptors(view, agreement.state()));
            return Departure.of(Optional.of(agreement), node, how, live)
                    .change()
                    .map(change -> after(view, change))
                    .orElseGet(() -> of(view));
        } catch (NotAgreedException refused) {
            if (refused.refusal().equals(Optional.of(Refusal.NOT_A_MEMBER))) {
                throw refused;
            }
            return refused(agreement, String.valueOf(refused.getMessage()));
        }
    }

    /** The moves after a member gets another zone or capacity. */
    public static PlannedMoves withRole(ClusterView view, NodeId node, UnaryOperator<MemberRole> change) {
        return after(view, ClusterAdmin.override(view, node, change));
    }

    /** The moves after a node joins. */
    public static PlannedMoves withJoined(ClusterView view, NodeId node, MemberRole role, String region) {
        return after(view, joining(node, role, region).toArray(StateChange[]::new));
    }

    /** The moves after a member is removed, and another node joins with its region, zone and capacity. */
    public static PlannedMoves withReplaced(ClusterView view, NodeId node, NodeId by) {
        RegisteredMember member = ClusterAdmin.member(view, node);
        return after(
                view,
                Stream.concat(
                                joining(
                                        by,
                                        member.role(),
                                        ClusterAdmin.agreementOf(view)
                                                .state()
                                                .regions()
                                                .named(member.number())),
                                Stream.of(removal(member)))
                        .toArray(StateChange[]::new));
    }

    /** The moves after all members of a zone are removed. */
    public static PlannedMoves withoutZone(ClusterView view, String zone) {
        return after(
                view,
                ClusterAdmin.membersOf(view, zone).stream()
                        .map(PlannedMoves::removal)
                        .toArray(StateChange[]::new));
    }

    private static Stream<StateChange> joining(NodeId node, MemberRole role, String region) {
        String instance = "planned";
        return Stream.of(
                new MemberChange.Join(node, instance, Optional.empty(), region),
                new MemberChange.SetRole(node, instance, role));
    }

    private static StateChange removal(RegisteredMember member) {
        return new MemberChange.Remove(member.node(), member.instance());
    }

    /** Identifies the moves: equal for equal moves that start from the same layout. Empty when there are none. */
    public String id() {
        return targets.isEmpty()
                ? ""
                : Hashing.murmur3_32_fixed()
                        .hashString(layout.version() + " " + targets, StandardCharsets.UTF_8)
                        .toString();
    }

    private static List<AcceptorId> liveAcceptors(ClusterView view, ClusterState state) {
        return state.acceptors().present().stream()
                .filter(acceptor -> state.member(acceptor.node()).isPresent())
                .filter(acceptor -> view.member(acceptor.node())
                        .filter(member -> member.isLive() && member.instance().equals(acceptor.instance()))
                        .isPresent())
                .toList();
    }

    private static PlannedMoves refused(Agreement agreement, String sentence) {
        return new PlannedMoves(
                agreement.layout(),
                Collections.emptySortedMap(),
                fewest(agreement.state().layout(), Collections.emptySortedMap()),
                agreement.state().layout().replicas(),
                Optional.of(sentence));
    }

    private static PlannedMoves after(ClusterView view, StateChange... changes) {
        Agreement agreement = ClusterAdmin.agreementOf(view);
        ClusterState state = agreement.state();
        for (StateChange change : changes) {
            switch (change.apply(state)) {
                case StateChange.Outcome.Refused refused -> {
                    return refused(agreement, refused.sentence());
                }
                case StateChange.Outcome.Changed changed -> state = changed.state();
            }
        }
        if (state.departures().size() > agreement.state().departures().size()
                && 2 * liveAcceptors(view, state).size()
                        <= state.acceptors().present().size()) {
            return refused(agreement, "too few acceptors of the cluster register would remain to agree on changes");
        }
        BitSet living = new BitSet();
        view.living().stream().filter(state::hasNumber).forEach(living::set);
        living.set(agreement.state().nextNumber(), state.nextNumber());
        SortedMap<PartitionId, List<Integer>> targets = LayoutPlan.of(state, living::get);
        return new PlannedMoves(
                Agreement.of(state).layout(),
                targets,
                fewest(state.layout(), targets),
                state.layout().replicas(),
                lackOfMajority(state, targets, living));
    }

    private static int fewest(NumberedLayout layout, SortedMap<PartitionId, List<Integer>> targets) {
        return IntStream.range(0, layout.partitions())
                .map(partition -> {
                    List<Integer> target = targets.get(new PartitionId(partition));
                    return target == null ? layout.placementOf(partition).next().length : target.size();
                })
                .min()
                .orElseThrow();
    }

    /** A move needs a majority of the present replicas, and of the next ones. */
    private static Optional<String> lackOfMajority(
            ClusterState state, SortedMap<PartitionId, List<Integer>> targets, BitSet living) {
        NumberedLayout layout = state.layout();
        long waiting = targets.keySet().stream()
                .map(partition -> layout.placementOf(partition.number()).current())
                .filter(replicas -> !Placement.hasMajority(replicas, living::get))
                .count();
        BitSet staying = state.staying();
        waiting += state
                .layout()
                .which(placement -> !placement.isMoving()
                        && Arrays.stream(placement.next()).anyMatch(holder -> !staying.get(holder)))
                .stream()
                .filter(partition -> !targets.containsKey(partition))
                .count();
        return waiting == 0
                ? Optional.empty()
                : Optional.of(waiting + " partitions have no majority of their replicas alive, and would wait "
                        + "for it; start the nodes that are down first");
    }
}
