package io.dotkv.replication.route;

import io.dotkv.cluster.api.layout.NumberedLayout;
import io.dotkv.cluster.api.state.ClusterState;
import java.util.Arrays;
import java.util.Comparator;

/** The order in which replicas run the commands of a region whose partitions all have the same replicas. */
final class HomeOrder {

    private HomeOrder() {}

    /** The numbers of those replicas: first the home, and then the others in ascending order. Empty without a home. */
    static int[] of(ClusterState state, String region) {
        NumberedLayout layout = state.layout();
        int[] first = readersOf(0, state, region);
        for (int partition = 1; partition < layout.partitions(); partition++) {
            if (!Arrays.equals(first, readersOf(partition, state, region))) {
                return new int[0];
            }
        }
        return Arrays.stream(first)
                .boxed()
                .sorted(Comparator.comparing(member -> !layout.homes().contains(member)))
                .mapToInt(Integer::intValue)
                .toArray();
    }

    private static int[] readersOf(int partition, ClusterState state, String region) {
        int[] readers = state.layout().placementOf(partition).readers();
        int[] serving = state.regions().isOn() ? state.regions().serving(readers, region) : readers.clone();
        Arrays.sort(serving);
        return serving;
    }
}
