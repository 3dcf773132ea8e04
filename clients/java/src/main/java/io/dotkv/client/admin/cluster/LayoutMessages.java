package io.dotkv.client.admin.cluster;

import com.google.common.base.Enums;
import io.dotkv.client.admin.cluster.PartitionLayout.Awaited;
import io.dotkv.proto.cluster.v1.AwaitedMember;
import io.dotkv.proto.cluster.v1.ControlMovesResponse;
import io.dotkv.proto.cluster.v1.GetLayoutResponse;
import io.dotkv.proto.cluster.v1.PartitionReplicas;
import io.dotkv.proto.replication.v1.GetPullsResponse;
import java.time.Duration;
import java.util.List;

/** Decodes the layout, and the pulls that carry its moves out. */
final class LayoutMessages {
    private LayoutMessages() {}

    static PartitionLayout decode(GetLayoutResponse layout) {
        return new PartitionLayout(
                layout.getVersion(),
                layout.getPartitionsList().stream().map(LayoutMessages::decode).toList(),
                layout.getAwaitedList().stream().map(LayoutMessages::decode).toList(),
                layout.getMoves().getPaused(),
                layout.getMoves().getBytesPerSecond());
    }

    static PartitionLayout.Partition decode(PartitionReplicas partition) {
        return new PartitionLayout.Partition(
                partition.getPartition(),
                List.copyOf(partition.getNodesList()),
                List.copyOf(partition.getPreviousList()),
                List.copyOf(partition.getNextList()),
                Enums.getIfPresent(
                                PartitionLayout.Phase.class,
                                partition.getPhase().name())
                        .or(PartitionLayout.Phase.UNKNOWN));
    }

    private static Awaited decode(AwaitedMember member) {
        return new Awaited(
                member.getNode(),
                Enums.getIfPresent(Awaited.Reason.class, member.getReason().name())
                        .or(Awaited.Reason.UNKNOWN),
                member.getPartitions(),
                Duration.ofMillis(member.getSinceMillis()));
    }

    static MoveControl.Result decode(ControlMovesResponse moves) {
        return new MoveControl.Result(
                moves.getMoves().getPaused(),
                moves.getMoves().getBytesPerSecond(),
                moves.getAborted(),
                moves.getMoving());
    }

    static List<MoveStatus.Pulls> decode(GetPullsResponse pulls) {
        return pulls.getPeersList().stream()
                .map(peer -> new MoveStatus.Pulls(
                        peer.getNode(),
                        peer.getEvents(),
                        peer.getFailures(),
                        peer.getProblem(),
                        Duration.ofMillis(peer.getProblemMillis())))
                .toList();
    }
}
