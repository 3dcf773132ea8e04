package io.dotkv.cluster.api.state;

import io.dotkv.kernel.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Decides the next change of the acceptors. It completes a change in progress, replaces an acceptor that lost its disk,
 * is no longer a member or is about to leave, and adds members up to {@value Acceptors#MOST} acceptors. It then spreads
 * them over the zones, so that the register survives the loss of one of three zones. One at a time.
 */
public final class AcceptorReplacement {
    private AcceptorReplacement() {}

    /** @param isLive whether a member is believed to be there; others are not made acceptors */
    public static Optional<AcceptorChange> wanted(ClusterState state, Predicate<NodeId> isLive) {
        if (state.acceptors().isChanging()) {
            return Optional.of(new AcceptorChange.EndHandover());
        }
        Optional<AcceptorId> lost = state.acceptors().present().stream()
                .filter(acceptor -> !stays(state, acceptor))
                .findFirst();
        Optional<AcceptorId> spare = spare(state, isLive, lost.map(AcceptorId::node));
        if (lost.isPresent()) {
            return spare.<AcceptorChange>map(fresh -> new AcceptorChange.Replace(lost.get(), fresh))
                    .or(() -> Optional.of(new AcceptorChange.Drop(lost.get()))
                            .filter(drop -> state.acceptors().present().size() > 1));
        }
        List<AcceptorId> present = state.acceptors().present();
        if (spare.isEmpty() || present.size() < Acceptors.MOST) {
            return spare.map(AcceptorChange.Add::new);
        }
        boolean areAllLive = present.stream().map(AcceptorId::node).allMatch(isLive);
        return present.reversed().stream()
                .filter(crowded -> areAllLive
                        && inZoneOf(state, crowded.node())
                                > inZoneOf(state, spare.get().node()) + 1)
                .findFirst()
                .map(crowded -> new AcceptorChange.Replace(crowded, spare.get()));
    }

    /** The number of acceptors in the zone of a member. */
    private static long inZoneOf(ClusterState state, NodeId node) {
        String zone = state.member(node).orElseThrow().role().zone();
        return state.acceptors().present().stream()
                .flatMap(acceptor -> state.member(acceptor.node()).stream())
                .filter(member -> member.role().zone().equals(zone))
                .count();
    }

    private static boolean stays(ClusterState state, AcceptorId acceptor) {
        return state.member(acceptor.node())
                .filter(member -> member.instance().equals(acceptor.instance()))
                .filter(member -> !state.isFreeToLeave(member))
                .isPresent();
    }

    /** The new life of the node that lost its disk, else the first member of the zone with the fewest acceptors. */
    private static Optional<AcceptorId> spare(ClusterState state, Predicate<NodeId> isLive, Optional<NodeId> lost) {
        Map<String, Long> byZone = new TreeMap<>();
        return state.members().stream()
                .filter(member -> isLive.test(member.node()) && !state.isFreeToLeave(member))
                .filter(member -> !state.acceptors().present().contains(member.asAcceptor()))
                .min(Comparator.<RegisteredMember>comparingInt(
                                member -> Optional.of(member.node()).equals(lost) ? 0 : 1)
                        .thenComparingLong(member ->
                                byZone.computeIfAbsent(member.role().zone(), zone -> inZoneOf(state, member.node())))
                        .thenComparingInt(RegisteredMember::number))
                .map(RegisteredMember::asAcceptor);
    }
}
