package io.dotkv.cluster.grpc;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.layout.Placement;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Remembers when this process learned of each placement of a partition that moves. Views are taken on one thread, and
 * any thread may ask.
 */
final class PlacementTimes {
    private long newest;
    private volatile SortedMap<Long, Long> learnedMillis = Collections.emptySortedMap();

    /** Takes the newest view, at a wall time. */
    void viewed(ClusterView view, long wallMillis) {
        view.agreement()
                .map(Agreement::state)
                .filter(state -> state.layout().version() != newest)
                .ifPresent(state -> {
                    newest = state.layout().version();
                    SortedMap<Long, Long> times = new TreeMap<>();
                    for (int partition = 0; partition < state.layout().partitions(); partition++) {
                        Placement placement = state.layout().placementOf(partition);
                        if (placement.isMoving()) {
                            times.put(placement.version(), learnedMillis.getOrDefault(placement.version(), wallMillis));
                        }
                    }
                    learnedMillis = times;
                });
    }

    /** When the layout of that version was learned of; now, if it was not yet. */
    long of(long version, long nowMillis) {
        return learnedMillis.getOrDefault(version, nowMillis);
    }
}
