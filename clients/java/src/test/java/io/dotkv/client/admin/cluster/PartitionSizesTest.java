package io.dotkv.client.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.proto.cluster.v1.AwaitedMember;
import io.dotkv.proto.cluster.v1.AwaitedReason;
import io.dotkv.proto.cluster.v1.GetLayoutResponse;
import io.dotkv.proto.cluster.v1.MovePhase;
import io.dotkv.proto.cluster.v1.PartitionReplicas;
import io.dotkv.proto.storage.v1.GetUsageResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PartitionSizesTest {
    private static PartitionReplicas partition(int number, MovePhase phase, List<String> next) {
        return PartitionReplicas.newBuilder()
                .setPartition(number)
                .addAllPrevious(List.of("n1", "n2"))
                .addAllNext(next)
                .setPhase(phase)
                .build();
    }

    private static GetUsageResponse sizes(long madeUnder, Map<Integer, Long> partitions) {
        GetUsageResponse.Builder usage = GetUsageResponse.newBuilder();
        partitions.forEach((number, bytes) -> usage.addPartitionsBuilder()
                .setPartition(number)
                .setBytes(bytes)
                .setMadeUnder(madeUnder));
        return usage.build();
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
        PartitionSizes sizes = new PartitionSizes(Map.of(
                "n1",
                sizes(1, Map.of(0, 2_500_000L, 1, 900_000L, 2, 500_000L)),
                "n2",
                sizes(1, Map.of(1, 1_000_000L)),
                "n3",
                sizes(7, Map.of(0, 500_000L, 2, 500_000L)),
                "n4",
                sizes(7, Map.of(3, 2_000_000L))));
        Duration elapsed = Duration.ofSeconds(10);
        assertThat(sizes.progress(LayoutMessages.decode(layout)))
                .as("partitions that are done count")
                .containsExactly(
                        new MoveStatus.Progress("n3", 2, 1_000_000, 4_000_000, elapsed),
                        new MoveStatus.Progress("n4", 0, 2_000_000, 2_000_000, elapsed));
    }
}
