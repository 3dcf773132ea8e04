package io.dotkv.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.proto.cluster.v1.AwaitedMember;
import io.dotkv.proto.cluster.v1.AwaitedReason;
import io.dotkv.proto.cluster.v1.GetLayoutResponse;
import io.dotkv.proto.cluster.v1.MovePhase;
import io.dotkv.proto.cluster.v1.PartitionReplicas;
import io.dotkv.proto.storage.v1.GetUsageResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MoveProgressTest {
    private static PartitionReplicas partition(int number, MovePhase phase, List<String> next) {
        return PartitionReplicas.newBuilder()
                .setPartition(number)
                .addAllPrevious(List.of("n1", "n2"))
                .addAllNext(next)
                .setPhase(phase)
                .build();
    }

    private static StorageSurvey.NodeSizes sizes(long madeUnder, Map<Integer, Long> partitions) {
        GetUsageResponse.Builder usage = GetUsageResponse.newBuilder();
        partitions.forEach((number, bytes) -> usage.addPartitionsBuilder()
                .setPartition(number)
                .setBytes(bytes)
                .setMadeUnder(madeUnder));
        return StorageSurvey.NodeSizes.of(usage.build());
    }

    @Test
    void itComparesWhatANodeHasWithWhatOthersHaveOfThePartitionsThatItCopies() {
        GetLayoutResponse layout = GetLayoutResponse.newBuilder()
                .addPartitions(partition(0, MovePhase.JOINING, List.of("n1", "n3")))
                .addPartitions(partition(1, MovePhase.JOINING, List.of("n2", "n3")))
                .addPartitions(partition(2, MovePhase.LEAVING, List.of("n2", "n3")))
                .addAwaited(AwaitedMember.newBuilder()
                        .setNode("n3")
                        .setReason(AwaitedReason.COPIES_DATA)
                        .setSinceMillis(10_000))
                .build();
        StorageSurvey sizes = new StorageSurvey(Map.of(
                "n1",
                sizes(1, Map.of(0, 2_500_000L, 1, 900_000L, 2, 500_000L)),
                "n2",
                sizes(1, Map.of(1, 1_000_000L)),
                "n3",
                sizes(7, Map.of(0, 500_000L, 2, 500_000L)),
                "n4",
                sizes(7, Map.of(3, 2_000_000L))));
        List<MoveProgress> progress = MoveProgress.of(layout, sizes);
        assertThat(progress)
                .as("partitions that are done count")
                .containsExactly(
                        new MoveProgress("n3", 2, 1_000_000, 4_000_000, 10_000),
                        new MoveProgress("n4", 0, 2_000_000, 2_000_000, 10_000));
        assertThat(progress.getFirst().plus(progress.getLast()).line(3))
                .isEqualTo(
                        "all  [##########          ]  50 %  3.0 MB of 6.0 MB, 2 partitions joining, 300.0 kB/s, about 10 s left");
    }
}
