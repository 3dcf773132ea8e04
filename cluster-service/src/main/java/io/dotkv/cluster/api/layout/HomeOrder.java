package io.dotkv.cluster.api.layout;

import java.util.Arrays;
import java.util.Comparator;

/** The order in which replicas run the commands of a region whose partitions all have the same replicas. */
public final class HomeOrder {

    private HomeOrder() {}

    /** The numbers of those replicas: first the home, and then the others in ascending order. Empty without a home. */
    public static int[] of(NumberedLayout layout, Regions regions, String region) {
        int[] first = readersOf(layout.placementOf(0), regions, region);
        for (int partition = 1; partition < layout.partitions(); partition++) {
            if (!Arrays.equals(first, readersOf(layout.placementOf(partition), regions, region))) {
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
        int[] serving = regions.isOn() ? regions.serving(readers, region) : readers.clone();
        Arrays.sort(serving);
        return serving;
    }
}
