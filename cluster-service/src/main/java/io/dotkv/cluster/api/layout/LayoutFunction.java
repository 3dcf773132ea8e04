package io.dotkv.cluster.api.layout;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * The layout function. It computes the next layout from the members and the previous layout. Each partition has its
 * replicas on different members, spread over zones as {@link ZoneRule} says; each member holds what
 * {@link ReplicaCounts} says; and what a member holds stays where it is as far as that allows.
 *
 * <p>It works like an augmenting path in a flow network. First, replicas that cannot stay are taken away. Then each
 * vacancy is given to a member that holds too little. Where all members that may take it are full, or where a member
 * holds too much, a shortest path of hand-overs is looked for (breadth first): one member hands a partition to the
 * next, and the last one holds too little. A member that holds too much and one that holds too little are nearly always
 * neighbours on that path, so that as many replicas move as members hold too much.
 *
 * <p>The same input gives the same layout on each node: ties are broken by a hash of partition and member, which also
 * mixes members, so that the partitions of a member that fails have their other replicas on many members.
 */
public final class LayoutFunction {
    private final List<LayoutMember> members;
    private final int partitions;
    private final ZoneRule zones;
    private final ReplicaPlacement placement;

    private LayoutFunction(List<LayoutMember> members, int replicas, int[][] before) {
        this.members = members;
        this.partitions = before.length;
        this.zones = new ZoneRule(members, replicas);
        this.placement = new ReplicaPlacement(members, zones, before);
    }

    /**
     * The next layout.
     *
     * @param all all members, in any order; those with capacity 0 hold nothing
     * @param replicas the number of replicas of a partition, less when there are fewer members with capacity
     * @param previous for each partition the numbers of the members that hold it; may name members that are gone, and
     *     empty sets when there is no layout yet
     * @return for each partition the numbers of the members that hold it, the preferred coordinator first
     */
    public static int[][] next(List<LayoutMember> all, int replicas, int[][] previous) {
        List<LayoutMember> members = all.stream()
                .filter(member -> member.capacity() > 0)
                .sorted(Comparator.comparingInt(LayoutMember::number))
                .toList();
        if (members.isEmpty()) {
            throw new IllegalArgumentException("a layout needs a member that has a capacity");
        }
        Map<Integer, Integer> indexes = new HashMap<>();
        members.forEach(member -> indexes.put(member.number(), indexes.size()));
        int[][] before = new int[previous.length][];
        for (int partition = 0; partition < before.length; partition++) {
            before[partition] = Arrays.stream(previous[partition])
                    .filter(indexes::containsKey)
                    .map(indexes::get)
                    .toArray();
        }
        LayoutFunction function = new LayoutFunction(members, replicas, before);
        function.takeAway();
        function.fill();
        function.level();
        return function.ordered();
    }

    /** Takes away replicas that are too many, too many in one zone, or in the way of a zone that has none. */
    private void takeAway() {
        for (int partition = 0; partition < partitions; partition++) {
            int excess = placement.mostExcessive(partition);
            while (excess >= 0) {
                placement.remove(partition, excess);
                excess = placement.mostExcessive(partition);
            }
        }
    }

    /** Gives each vacancy to the member that lacks most of its count among those that may take it. */
    private void fill() {
        PriorityQueue<Integer> emptiest = new PriorityQueue<>(placement::compareByLack);
        for (int member = 0; member < members.size(); member++) {
            emptiest.add(member);
        }
        List<Integer> passed = new ArrayList<>();
        for (int partition = 0; partition < partitions; partition++) {
            while (placement.replicasOf(partition).length < zones.replicas()) {
                int member = emptiest.remove();
                passed.add(member);
                if (placement.mayTake(partition, member)) {
                    placement.add(partition, member);
                    emptiest.addAll(passed);
                    passed.clear();
                }
            }
        }
    }

    /** Hands over from members that hold too much to those that hold too little, while there is a way. */
    private void level() {
        boolean moved = true;
        while (moved) {
            moved = false;
            for (int member = 0; member < members.size(); member++) {
                while (placement.excess(member) > 0 && handOver(member)) {
                    moved = true;
                }
            }
        }
    }

    /** A member hands a partition to another. */
    private record Hand(int from, int partition, int to) {}

    private boolean handOver(int from) {
        List<Integer> empty = new ArrayList<>();
        for (int member = 0; member < members.size(); member++) {
            if (placement.excess(member) < 0) {
                empty.add(member);
            }
        }
        empty.sort(placement::compareByLack);
        for (int to : empty) {
            int partition = placement.partitionFor(from, to);
            if (partition >= 0) {
                carryOut(new Hand(from, partition, to));
                return true;
            }
        }
        return handOverThroughOthers(from);
    }

    private boolean handOverThroughOthers(int from) {
        @Nullable Hand[] through = new Hand[members.size()];
        Deque<Integer> next = new ArrayDeque<>(List.of(from));
        while (!next.isEmpty()) {
            int member = next.remove();
            for (int to = 0; to < members.size(); to++) {
                int partition = to == from || through[to] != null ? -1 : placement.partitionFor(member, to);
                if (partition < 0) {
                    continue;
                }
                through[to] = new Hand(member, partition, to);
                if (placement.excess(to) < 0) {
                    return carryOut(through, to);
                }
                next.add(to);
            }
        }
        return false;
    }

    /** Carries out the last hand-over of a path first, so that no member gets the same partition twice. */
    private boolean carryOut(@Nullable Hand[] through, int last) {
        Hand hand = through[last];
        boolean carried = false;
        while (hand != null) {
            if (!placement.holds(hand.from, hand.partition)
                    || !placement.mayHandOver(hand.partition, hand.from, hand.to)) {
                return carried;
            }
            carryOut(hand);
            carried = true;
            hand = through[hand.from];
        }
        return carried;
    }

    private void carryOut(Hand hand) {
        placement.remove(hand.partition, hand.from);
        placement.add(hand.partition, hand.to);
    }

    /** The sets by number; each member comes first in its share of its partitions, as before where that is balanced. */
    private int[][] ordered() {
        int[] first = new int[members.size()];
        int[][] numbers = new int[partitions][];
        for (int partition = 0; partition < partitions; partition++) {
            int[] set = placement.replicasOf(partition);
            int best = 0;
            for (int k = 1; k < set.length; k++) {
                if ((long) first[set[k]] * placement.wanted(set[best])
                        < (long) first[set[best]] * placement.wanted(set[k])) {
                    best = k;
                }
            }
            first[set[best]]++;
            numbers[partition] = Arrays.stream(set)
                    .map(member -> members.get(member).number())
                    .toArray();
            int preferred = numbers[partition][best];
            numbers[partition][best] = numbers[partition][0];
            numbers[partition][0] = preferred;
        }
        return numbers;
    }
}
