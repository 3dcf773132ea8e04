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
 * them over the zones, so that the register survives the loss of one of three zones. With regions, each region gets the
 * number that {@link AcceptorShares} gives it. One at a time.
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
        Map<String, Integer> lacking = lacking(state);
        Optional<AcceptorId> spare =
                spare(state, isLive, lost.map(AcceptorId::node), region -> lacking.getOrDefault(region, 0) > 0);
        if (lost.isPresent()) {
            return spare.<AcceptorChange>map(fresh -> new AcceptorChange.Replace(lost.get(), fresh))
                    .or(() -> Optional.of(new AcceptorChange.Drop(lost.get()))
                            .filter(drop -> state.acceptors().present().size() > 1));
        }
        Optional<AcceptorId> surplus = state.acceptors().present().reversed().stream()
                .filter(acceptor -> lacking.getOrDefault(regionOf(state, acceptor.node()), 0) < 0)
                .max(Comparator.<AcceptorId, Boolean>comparing(acceptor -> !isLive.test(acceptor.node()))
                        .thenComparingLong(acceptor -> inZoneOf(state, acceptor.node())));
        if (spare.isPresent()) {
            return Optional.of(
                    surplus.isPresent()
                            ? new AcceptorChange.Replace(surplus.get(), spare.get())
                            : new AcceptorChange.Add(spare.get()));
        }
        return surplus.isPresent()
                ? surplus.filter(acceptor -> canBeDropped(state, acceptor, isLive))
                        .map(AcceptorChange.Drop::new)
                : betweenZones(state, isLive);
    }

    /** By region, how many acceptors it lacks of its share; a negative number if it has too many. */
    private static Map<String, Integer> lacking(ClusterState state) {
        Map<String, Integer> lacking = AcceptorShares.of(
                state.regions(),
                state.members().stream()
                        .filter(member -> !state.isFreeToLeave(member))
                        .mapToInt(RegisteredMember::number)
                        .toArray());
        state.acceptors().present().stream()
                .filter(acceptor -> stays(state, acceptor))
                .forEach(acceptor -> lacking.merge(regionOf(state, acceptor.node()), -1, Integer::sum));
        return lacking;
    }

    private static boolean canBeDropped(ClusterState state, AcceptorId dropped, Predicate<NodeId> isLive) {
        return state.acceptors().present().size() > 1
                && state.acceptors().isMajorityBeside(dropped, acceptor -> isLive.test(acceptor.node()));
    }

    /** Moves an acceptor to a zone of its region that has at least two fewer. */
    private static Optional<AcceptorChange> betweenZones(ClusterState state, Predicate<NodeId> isLive) {
        List<AcceptorId> present = state.acceptors().present();
        if (!present.stream().map(AcceptorId::node).allMatch(isLive)) {
            return Optional.empty();
        }
        Map<String, Optional<AcceptorId>> spares = new TreeMap<>();
        return present.reversed().stream()
                .flatMap(crowded -> spares
                        .computeIfAbsent(
                                regionOf(state, crowded.node()),
                                region -> spare(state, isLive, Optional.empty(), region::equals))
                        .filter(spare -> inZoneOf(state, crowded.node()) > inZoneOf(state, spare.node()) + 1)
                        .<AcceptorChange>map(spare -> new AcceptorChange.Replace(crowded, spare))
                        .stream())
                .findFirst();
    }

    private static String regionOf(ClusterState state, NodeId node) {
        return state.regions().of(state.member(node).orElseThrow().number());
    }

    /** Zones of different regions may have the same name. */
    private static String zoneOf(ClusterState state, RegisteredMember member) {
        return state.regions().of(member.number()) + "/" + member.role().zone();
    }

    /** The number of acceptors in the zone of a member. */
    private static long inZoneOf(ClusterState state, NodeId node) {
        String zone = zoneOf(state, state.member(node).orElseThrow());
        return state.acceptors().present().stream()
                .flatMap(acceptor -> state.member(acceptor.node()).stream())
                .filter(member -> zoneOf(state, member).equals(zone))
                .count();
    }

    private static boolean stays(ClusterState state, AcceptorId acceptor) {
        return state.member(acceptor.node())
                .filter(member -> member.instance().equals(acceptor.instance()))
                .filter(member -> !state.isFreeToLeave(member))
                .isPresent();
    }

    /** The new life of the node that lost its disk, else the first member of the zone with the fewest acceptors. */
    private static Optional<AcceptorId> spare(
            ClusterState state, Predicate<NodeId> isLive, Optional<NodeId> lost, Predicate<String> isRegion) {
        Map<String, Long> byZone = new TreeMap<>();
        return state.members().stream()
                .filter(member -> isRegion.test(state.regions().of(member.number())))
                .filter(member -> isLive.test(member.node()) && !state.isFreeToLeave(member))
                .filter(member -> !state.acceptors().present().contains(member.asAcceptor()))
                .min(Comparator.<RegisteredMember>comparingInt(
                                member -> Optional.of(member.node()).equals(lost) ? 0 : 1)
                        .thenComparingLong(member ->
                                byZone.computeIfAbsent(zoneOf(state, member), zone -> inZoneOf(state, member.node())))
                        .thenComparingInt(RegisteredMember::number))
                .map(RegisteredMember::asAcceptor);
    }
}
