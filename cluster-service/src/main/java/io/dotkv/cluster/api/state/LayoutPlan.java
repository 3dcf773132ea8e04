package io.dotkv.cluster.api.state;

import com.google.common.primitives.Ints;
import io.dotkv.cluster.api.layout.LayoutFunction;
import io.dotkv.cluster.api.layout.NumberedLayout;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.layout.Regions;
import io.dotkv.kernel.PartitionId;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Determines which partitions have to move so that the layout fits the members. When its moves have been carried out,
 * it finds no more.
 *
 * <p>A member that is away keeps its partitions and gets none. Meanwhile only places are filled that somebody else has
 * left; the members are balanced when all are back. Nothing moves to replicas of which no majority is alive. A member
 * that is to hold nothing keeps the partitions that nobody else can take.
 *
 * <p>Each region is planned by itself, with its own count, and the results are united.
 */
public final class LayoutPlan {
    private LayoutPlan() {}

    /**
     * The partitions that have to move, each with the members that are to hold it; none when the layout fits, or no
     * member can hold data. Nothing moves to a member that is not alive.
     */
    public static SortedMap<PartitionId, List<Integer>> of(ClusterState state, IntPredicate isAlive) {
        return moves(state, isAlive, true);
    }

    /**
     * The same for the partitions alone that a member holds which leaves or has departed. The others stay with them.
     */
    public static SortedMap<PartitionId, List<Integer>> ofDepartures(ClusterState state, IntPredicate isAlive) {
        BitSet staying = state.staying();
        SortedMap<PartitionId, List<Integer>> moves = moves(state, isAlive, false);
        moves.keySet()
                .removeIf(partition -> Arrays.stream(
                                state.layout().placementOf(partition.number()).next())
                        .allMatch(staying::get));
        return moves;
    }

    private static SortedMap<PartitionId, List<Integer>> moves(
            ClusterState state, IntPredicate isAlive, boolean isBalancing) {
        NumberedLayout layout = state.layout();
        Regions regions = state.regions();
        int[][] before = new int[layout.partitions()][];
        Arrays.setAll(before, partition -> layout.placementOf(partition).next());
        int[][] after = new int[layout.partitions()][0];
        for (String region :
                regions.groups(IntStream.range(1, state.nextNumber()).toArray()).sequencedKeySet()) {
            int[][] present = Arrays.stream(before)
                    .map(set -> regions.within(set, region))
                    .toArray(int[][]::new);
            int[][] wanted = within(region, state, present, isAlive, isBalancing);
            Arrays.setAll(
                    after,
                    partition -> Ints.concat(
                            after[partition],
                            wanted[partition].length == 0 || Placement.hasMajority(wanted[partition], isAlive)
                                    ? wanted[partition]
                                    : present[partition]));
        }
        SortedMap<PartitionId, List<Integer>> changes = changes(before, after);
        changes.values()
                .removeIf(target -> target.size() > PartitionId.MAX_REPLICAS
                        || !Placement.hasMajority(Ints.toArray(target), isAlive));
        return changes;
    }

    /** The replicas that each partition is to have in one region. Replicas never spill into another region. */
    private static int[][] within(
            String region, ClusterState state, int[][] before, IntPredicate isAlive, boolean isBalancing) {
        int count = state.replicasIn(region);
        List<RegisteredMember> members = state.members().stream()
                .filter(member -> state.regions().of(member.number()).equals(region))
                .toList();
        if (count == 0 || members.isEmpty()) {
            return new int[before.length][0];
        }
        List<RegisteredMember> able = members.stream()
                .filter(member -> member.role().canHold() && !awaitsCount(state, member))
                .filter(member ->
                        isAlive.test(member.number()) || state.layout().isHolder(member.number()))
                .toList();
        List<RegisteredMember> alive =
                able.stream().filter(member -> isAlive.test(member.number())).toList();
        if (alive.isEmpty()) {
            return before;
        }
        int[][] after = LayoutFunction.next(
                alive.stream().map(member -> member.role().in(member.number())).toList(), count, before);
        if (!isBalancing || alive.size() < able.size()) {
            BitSet staying = new BitSet();
            able.forEach(member -> staying.set(member.number()));
            int replicas = Math.min(count, able.size());
            Arrays.setAll(
                    after,
                    partition -> filled(
                            Arrays.stream(before[partition])
                                    .filter(staying::get)
                                    .toArray(),
                            after[partition],
                            staying,
                            replicas));
        }
        BitSet keepers = state.staying();
        Arrays.setAll(after, partition -> filled(after[partition], before[partition], keepers, count));
        return after;
    }

    /** Whether a member gets no partitions yet, because regions are off and no holder has named its region. */
    public static boolean awaitsCount(ClusterState state, RegisteredMember member) {
        String named = state.regions().named(member.number());
        return !state.regions().isOn()
                && !named.isEmpty()
                && state.regions().byNode().entrySet().stream()
                        .noneMatch(other ->
                                other.getValue().equals(named) && state.layout().isHolder(other.getKey()));
    }

    /** These replicas, and of the others that can be taken as many as are lacking. */
    private static int[] filled(int[] present, int[] others, BitSet able, int replicas) {
        IntStream added = Arrays.stream(others)
                .filter(member -> able.get(member) && !Placement.contains(present, member))
                .limit(Math.max(0, replicas - present.length));
        return IntStream.concat(Arrays.stream(present), added).toArray();
    }

    private static SortedMap<PartitionId, List<Integer>> changes(int[][] before, int[][] after) {
        SortedMap<PartitionId, List<Integer>> changes = new TreeMap<>();
        for (int partition = 0; partition < after.length; partition++) {
            if (!Arrays.equals(sorted(before[partition]), sorted(after[partition]))) {
                changes.put(
                        new PartitionId(partition),
                        Arrays.stream(after[partition]).boxed().toList());
            }
        }
        return changes;
    }

    private static int[] sorted(int[] set) {
        return Arrays.stream(set).sorted().toArray();
    }
}
