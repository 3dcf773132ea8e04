package io.dotkv.telemetry.activity;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.proto.node.v1.ActivitySources;
import io.dotkv.proto.node.v1.CopyProgress;
import io.dotkv.proto.node.v1.ReplicaLag;
import io.dotkv.proto.storage.v1.PartitionUsage;
import io.dotkv.proto.storage.v1.PeerLag;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class EstimatesTest {
    private static final List<Placement> TWO_SETS = List.of(Placement.stable(1, 1, 2, 3), Placement.stable(1, 2, 3, 4));
    private static final ActivitySources UNHEARD = ActivitySources.getDefaultInstance();

    private static PeerLag.Builder lacking(int events) {
        return PeerLag.newBuilder().setNodeNumber(1).setMissingEvents(events).setUnconfirmedMillis(500);
    }

    private static ActivitySources report(PeerLag.Builder lag) {
        return ActivitySources.newBuilder().addPeers(lag).build();
    }

    private static Optional<ReplicaLag> lag(boolean isUp, Map<Integer, ActivitySources> storages) {
        return new LagEstimate(TWO_SETS, storages).of(1, isUp);
    }

    private static ReplicaLag.Builder known(int events) {
        return ReplicaLag.newBuilder().setKnown(true).setEvents(events);
    }

    @Test
    void writesOnTheirWayCountOnlyForANodeThatIsDown() {
        assertThat(lag(true, Map.of(2, report(lacking(7))))).contains(known(0).build());
        assertThat(lag(false, Map.of(2, report(lacking(7)))))
                .contains(known(7).setOldestMillis(500).build());
    }

    @Test
    void theWorstReportCounts() {
        assertThat(lag(
                        true,
                        Map.of(
                                2,
                                report(lacking(7).setBehindMillis(3_000)),
                                3,
                                report(lacking(2).setBehindMillis(9_000)))))
                .contains(known(7).setOldestMillis(9_000).build());
    }

    @Test
    void aLagIsUnknownIfAStorageThatSharesAPartitionHasNotHeardOfTheNode() {
        assertThat(lag(true, Map.of(2, report(lacking(7).setReportedMillisAgo(16_000)))))
                .contains(known(7).setKnown(false).build());
        assertThat(lag(true, Map.of(2, report(lacking(0)), 3, UNHEARD))).contains(ReplicaLag.getDefaultInstance());
        assertThat(lag(true, Map.of(2, report(lacking(0)), 4, UNHEARD))).contains(known(0).build());
        assertThat(lag(true, Map.of(1, UNHEARD, 4, UNHEARD))).isEmpty();
    }

    private static ActivitySources holding(long madeUnder, long... bytes) {
        ActivitySources.Builder sources = ActivitySources.newBuilder();
        for (int partition = 0; partition < bytes.length; partition++) {
            sources.addPartitions(PartitionUsage.newBuilder()
                    .setPartition(partition)
                    .setBytes(bytes[partition])
                    .setMadeUnder(madeUnder));
        }
        return sources.build();
    }

    @Test
    void aCopyCountsFinishedPartitionsUpToTheirOldSize() {
        Placement joining = new Placement(5, Placement.Phase.JOINING, new int[] {1}, new int[] {1, 2}, new TreeMap<>());
        CopyEstimate copies = new CopyEstimate(
                List.of(Placement.stable(6, 1, 2), joining, joining),
                Map.of(1, holding(1, 100, 100, 100), 2, holding(5, 180, 30)));
        assertThat(copies.of(2))
                .contains(CopyProgress.newBuilder()
                        .setPartitions(2)
                        .setCopiedBytes(130)
                        .setTotalBytes(300)
                        .build());
        assertThat(copies.of(1)).isEmpty();
    }
}
