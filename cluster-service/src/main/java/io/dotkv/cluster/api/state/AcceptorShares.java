package io.dotkv.cluster.api.state;

import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.cluster.api.layout.Regions;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ToIntFunction;

/**
 * Decides how many acceptors each region is to have. Only regions that are to hold replicas get any.
 *
 * <pre>
 * regions  acceptors                                       so that
 * -------  ----------------------------------------------  -----------------------------------------
 * 1        up to seven
 * 2        equally many in each, up to three               either region can give the other up
 * more     up to seven, and fewer than half in any region  the loss of a region leaves a majority
 * </pre>
 *
 * <p>A region with a single member does not limit the other of two, because the register would not survive the loss of
 * either of two acceptors. A region with one replica counts as one member if the other holds more replicas, so that the
 * region with the majority of the replicas has that of the acceptors too.
 */
final class AcceptorShares {
    private static final int MOST_IN_ONE = Acceptors.MOST / 2;

    private AcceptorShares() {}

    /**
     * The number of acceptors by region, in a map of the caller's own. While regions are off, all count in one.
     *
     * @param members the numbers of those that can be acceptors
     */
    static Map<String, Integer> of(Regions regions, int[] members) {
        Map<String, Integer> able = new LinkedHashMap<>();
        regions.groups(members).forEach((region, group) -> able.put(region, group.length));
        if (regions.replicas().regions().stream().anyMatch(able::containsKey)) {
            able.keySet().retainAll(regions.replicas().regions());
        }
        if (able.size() > 2) {
            return spread(able, regions.replicas());
        }
        if (able.keySet().stream()
                .anyMatch(region -> Math.min(
                                able.getOrDefault(region, 0), regions.replicas().of(region))
                        > 1)) {
            able.replaceAll((region, count) -> regions.replicas().of(region) == 1 ? 1 : count);
        }
        int fewest = able.values().stream().min(Integer::compare).orElse(0);
        int most = able.size() == 1 ? Acceptors.MOST : fewest == 1 ? MOST_IN_ONE : Math.min(fewest, MOST_IN_ONE);
        able.replaceAll((region, count) -> Math.min(count, most));
        return able;
    }

    private static Map<String, Integer> spread(Map<String, Integer> able, RegionReplicas replicas) {
        Map<String, Integer> shares = new LinkedHashMap<>();
        able.keySet().forEach(region -> shares.put(region, 0));
        deal(shares, region -> Math.min(able.getOrDefault(region, 0), replicas.of(region)));
        deal(shares, region -> able.getOrDefault(region, 0));
        Map.Entry<String, Integer> largest = Collections.max(shares.entrySet(), Map.Entry.comparingByValue());
        largest.setValue(Math.min(largest.getValue(), total(shares) - largest.getValue() - 1));
        return shares;
    }

    /** Gives the regions one more acceptor in turn, until each has its limit or there are enough. */
    private static void deal(Map<String, Integer> shares, ToIntFunction<String> limit) {
        for (int round = 1; round <= MOST_IN_ONE; round++) {
            for (Map.Entry<String, Integer> share : shares.entrySet()) {
                if (share.getValue() < Math.min(round, limit.applyAsInt(share.getKey()))
                        && total(shares) < Acceptors.MOST) {
                    share.setValue(share.getValue() + 1);
                }
            }
        }
    }

    private static int total(Map<String, Integer> shares) {
        return shares.values().stream().mapToInt(Integer::intValue).sum();
    }
}
