package io.dotkv.replication.move;

import com.google.common.primitives.Ints;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.layout.Regions;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.replication.route.Topology;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * What a move changes for the local requests of one region.
 *
 * @param from the replicas that have served them, by node number
 * @param to those that are to serve them
 * @param enough so many of the former have one in common with each of their quorums, or are all that are left
 */
record LocalMove(List<Integer> from, List<Integer> to, int enough) {
    /** For each region with members whose local requests go to other replicas after the move. None without regions. */
    static List<LocalMove> of(Placement placement, ClusterState state) {
        Regions regions = state.regions();
        if (!regions.isOn()) {
            return List.of();
        }
        BitSet members = state.numbers();
        return regions.groups(members.stream().toArray()).sequencedKeySet().stream()
                .map(region -> {
                    List<Integer> from = sorted(regions.serving(placement.current(), region));
                    int left = (int) from.stream().filter(members::get).count();
                    return new LocalMove(
                            from,
                            sorted(regions.serving(placement.next(), region)),
                            Topology.donors(from.size(), left));
                })
                .filter(move -> !move.from.equals(move.to))
                .distinct()
                .toList();
    }

    private static List<Integer> sorted(int[] members) {
        return Arrays.stream(members).sorted().boxed().toList();
    }

    /** Whether a majority of the next replicas can lack a local write, although those that join have all. */
    boolean needsCopy(Placement placement) {
        return to.size() < from.size()
                || to.stream().anyMatch(member -> !from.contains(member) && !placement.isJoining(member));
    }

    /** Whether local writes fail only because of the move. */
    boolean blocksWrites(IntPredicate isThere) {
        return Placement.hasMajority(Ints.toArray(from), isThere) && !Placement.hasMajority(Ints.toArray(to), isThere);
    }
}
