package io.dotkv.cluster.api.layout;

import com.google.common.collect.SetMultimap;
import com.google.common.collect.TreeMultimap;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Chooses a home for each partition of a region, so that no member has more than its share. A member's share is a third
 * of its partitions if each has three replicas, rounded up.
 *
 * <p>Each partition begins with a home that depends only on its own replicas. A member with too many then passes one
 * on, along a shortest path to a member with too few. So a change of the layout changes few other homes. The choice
 * follows the replicas to which the partitions move, and so stays the same during all steps of a move.
 */
public final class HomeSpread {
    private static final double ROUNDING_ERROR = 1e-6;

    private final int[][] replicas;
    private final int[] homes;
    private final SortedMap<Integer, Double> shares = new TreeMap<>();
    private final SetMultimap<Integer, Integer> partitionsByHome = TreeMultimap.create();

    private HomeSpread(int[][] replicas) {
        this.replicas = replicas;
        this.homes = new int[replicas.length];
        for (int partition = 0; partition < replicas.length; partition++) {
            int[] set = Arrays.stream(replicas[partition]).sorted().toArray();
            Arrays.stream(set).forEach(member -> shares.merge(member, 1.0 / set.length, Double::sum));
            give(partition, set[Math.floorMod(-partition, set.length)]);
        }
    }

    /** For each partition, the number of its home. If all move to the same replicas, that is their common home. */
    public static int[] of(NumberedLayout layout, Regions regions, String region) {
        int[][] replicas = IntStream.range(0, layout.partitions())
                .mapToObj(partition -> layout.placementOf(partition).next())
                .map(next -> regions.isOn() ? regions.serving(next, region) : next)
                .toArray(int[][]::new);
        int[] common = HomeOrder.of(layout, partition -> replicas[partition]);
        return common.length == 0
                ? of(replicas)
                : Arrays.stream(replicas).mapToInt(_ -> common[0]).toArray();
    }

    static int[] of(int[][] replicas) {
        HomeSpread spread = new HomeSpread(replicas);
        for (int member : spread.shares.keySet()) {
            for (int left = spread.excessOf(member); left > 0; left--) {
                spread.relieve(member);
            }
        }
        return spread.homes;
    }

    private int excessOf(int member) {
        return partitionsByHome.get(member).size() - (int) Math.ceil(shares.getOrDefault(member, 0.0) - ROUNDING_ERROR);
    }

    private void relieve(int busy) {
        Map<Integer, Integer> reachedByPartition = new TreeMap<>();
        Deque<Integer> open = new ArrayDeque<>(List.of(busy));
        while (!open.isEmpty()) {
            for (int partition : partitionsByHome.get(open.remove())) {
                for (int member : replicas[partition]) {
                    if (member != busy && reachedByPartition.putIfAbsent(member, partition) == null) {
                        if (excessOf(member) < 0) {
                            passOn(member, reachedByPartition);
                            return;
                        }
                        open.add(member);
                    }
                }
            }
        }
    }

    private void passOn(int taker, Map<Integer, Integer> reachedByPartition) {
        Integer partition = reachedByPartition.get(taker);
        if (partition != null) {
            int giver = homes[partition];
            give(partition, taker);
            passOn(giver, reachedByPartition);
        }
    }

    private void give(int partition, int member) {
        partitionsByHome.remove(homes[partition], partition);
        partitionsByHome.put(member, partition);
        homes[partition] = member;
    }
}
