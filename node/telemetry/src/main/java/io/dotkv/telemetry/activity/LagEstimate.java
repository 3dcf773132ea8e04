package io.dotkv.telemetry.activity;

import com.google.common.collect.Maps;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.proto.node.v1.ActivitySources;
import io.dotkv.proto.node.v1.ReplicaLag;
import io.dotkv.proto.storage.v1.PeerLag;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What members lack, by the clocks that they last sent to the storages with which they share partitions. The rules are
 * those of {@code dotkv cluster status}. Members are named by their numbers. Pure.
 */
final class LagEstimate {
    /** Nodes pull from each other more often than this. */
    private static final long HEARD_MILLIS = 15_000;

    private static final ReplicaLag NOTHING =
            ReplicaLag.newBuilder().setKnown(true).build();
    private static final ReplicaLag NEVER_HEARD = ReplicaLag.getDefaultInstance();

    private final Map<Integer, BitSet> sharing = new HashMap<>();
    private final Map<Integer, Map<Integer, PeerLag>> reports = new HashMap<>();

    /** @param storages those that have answered */
    LagEstimate(List<Placement> placements, Map<Integer, ActivitySources> storages) {
        for (Placement placement : placements) {
            int[] holders = placement.holders();
            for (int holder : holders) {
                BitSet others = sharing.computeIfAbsent(holder, _ -> new BitSet());
                for (int other : holders) {
                    others.set(other, other != holder);
                }
            }
        }
        storages.forEach((member, sources) ->
                reports.put(member, Maps.uniqueIndex(sources.getPeersList(), PeerLag::getNodeNumber)));
    }

    /** Empty if no storage that could know has answered. */
    Optional<ReplicaLag> of(int member, boolean isUp) {
        return sharing.getOrDefault(member, new BitSet()).stream()
                .filter(reports::containsKey)
                .mapToObj(other -> reports.getOrDefault(other, Map.of()).get(member))
                .map(lag -> lag == null ? NEVER_HEARD : isUp ? missing(lag) : unconfirmed(lag))
                .reduce(LagEstimate::worse);
    }

    /** Writes that are on their way do not count. */
    private static ReplicaLag missing(PeerLag lag) {
        boolean isOld = lag.hasUnconfirmedMillis() && lag.getReportedMillisAgo() > HEARD_MILLIS;
        if (lag.hasBehindMillis()) {
            return sizeOf(lag)
                    .setKnown(!isOld)
                    .setOldestMillis(lag.getBehindMillis())
                    .build();
        }
        return isOld ? sizeOf(lag).build() : NOTHING;
    }

    private static ReplicaLag unconfirmed(PeerLag lag) {
        return lag.hasUnconfirmedMillis()
                ? sizeOf(lag)
                        .setKnown(true)
                        .setOldestMillis(lag.getUnconfirmedMillis())
                        .build()
                : NOTHING;
    }

    private static ReplicaLag.Builder sizeOf(PeerLag lag) {
        return ReplicaLag.newBuilder().setEvents(lag.getMissingEvents()).setPartitions(lag.getMissingPartitions());
    }

    private static ReplicaLag worse(ReplicaLag one, ReplicaLag other) {
        ReplicaLag.Builder both = ReplicaLag.newBuilder()
                .setEvents(Math.max(one.getEvents(), other.getEvents()))
                .setPartitions(Math.max(one.getPartitions(), other.getPartitions()))
                .setKnown(one.getKnown() && other.getKnown());
        if (one.hasOldestMillis() || other.hasOldestMillis()) {
            both.setOldestMillis(Math.max(one.getOldestMillis(), other.getOldestMillis()));
        }
        return both.build();
    }
}
