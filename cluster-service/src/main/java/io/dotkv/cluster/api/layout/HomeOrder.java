package io.dotkv.cluster.api.layout;

import java.util.Arrays;
import java.util.Comparator;
import java.util.function.IntFunction;

/** The order in which replicas run the commands of a region whose partitions all have the same replicas. */
public final class HomeOrder {

    private HomeOrder() {}

    /** The numbers of those replicas: first the home, and then the others in ascending order. Empty without a home. */
    public static int[] of(NumberedLayout layout, Regions regions, String region) {
        return of(layout, partition -> readersOf(layout.placementOf(partition), regions, region));
    }

    /** The same if each partition had these replicas. */
    static int[] of(NumberedLayout layout, IntFunction<int[]> replicasOf) {
        int[] first = sorted(replicasOf.apply(0));
        for (int partition = 1; partition < layout.partitions(); partition++) {
            if (!Arrays.equals(first, sorted(replicasOf.apply(partition)))) {
                return new int[0];
            }
        }
        return Arrays.stream(first)
                .boxed()
                .sorted(Comparator.comparing(member -> !layout.homes().contains(member)))
                .mapToInt(Integer::intValue)
                .toArray();
    }

    private static int[] readersOf(Placement placement, Regions regions, String region) {
        int[] readers = placement.readers();
        return regions.isOn() ? regions.serving(readers, region) : readers;
    }

    private static int[] sorted(int[] members) {
        int[] copy = members.clone();
        Arrays.sort(copy);
        return copy;
    }
}
