package io.dotkv.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.testkit.Ports;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.launcher.Run;
import io.dotkv.launcher.node.EmbeddedNode;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.cluster.v1.ControlMovesRequest;
import io.dotkv.proto.cluster.v1.DecommissionRequest;
import io.dotkv.proto.cluster.v1.PlanLayoutRequest;
import io.dotkv.proto.cluster.v1.RebalanceRequest;
import io.dotkv.proto.node.v1.ActivityState;
import io.dotkv.proto.node.v1.GetActivityRequest;
import io.dotkv.proto.node.v1.GetHealthRequest;
import io.dotkv.proto.node.v1.GetHealthResponse;
import io.dotkv.proto.node.v1.NodeActivity;
import io.dotkv.proto.node.v1.NodeServiceGrpc;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.PutManyRequest;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a console sees and does through one of two real nodes, which have no metrics. */
@Tag("integration")
class ActivityTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int KEYS = 40;
    private static final int VALUE_BYTES = 250_000;

    @TempDir
    Path folder;

    private final List<Runnable> ends = new ArrayList<>();

    @SuppressWarnings("NullAway.Init")
    private ManagedChannel channel;

    @AfterEach
    void end() {
        ends.reversed().forEach(Runnable::run);
    }

    private EmbeddedNode start(String name, String... more) throws IOException {
        List<String> options = new ArrayList<>(List.of(more));
        options.add("--listen=127.0.0.1:" + Ports.free(1));
        options.addAll(List.of("--name=" + name, "--data=" + folder.resolve(name)));
        options.addAll(List.of("--engine=memory", "--partitions=4", "--layout=manual", "--rebalance-after=100ms"));
        EmbeddedNode node = EmbeddedNode.start(options, UnaryOperator.identity());
        ends.add(node::close);
        return node;
    }

    private List<NodeActivity> await(String what, Predicate<List<NodeActivity>> condition) {
        List<NodeActivity> nodes = new ArrayList<>();
        Until.isTrue(PATIENCE, what, () -> {
            nodes.clear();
            nodes.addAll(NodeServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(PATIENCE)
                    .getActivity(GetActivityRequest.getDefaultInstance())
                    .getNodesList());
            return condition.test(nodes);
        });
        return nodes;
    }

    private GetHealthResponse health() {
        return NodeServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(PATIENCE)
                .getHealth(GetHealthRequest.getDefaultInstance());
    }

    private void load() {
        var keys = ReplicationServiceGrpc.newBlockingStub(channel).withDeadlineAfter(PATIENCE);
        PutManyRequest.Builder puts = PutManyRequest.newBuilder();
        for (int key = 0; key < KEYS; key++) {
            puts.addPutsBuilder().setKey("k" + key).setValue("v".repeat(VALUE_BYTES));
        }
        var _ = keys.putMany(puts.build());
        var _ = keys.get(GetRequest.newBuilder().setKey("k1").build());
        assertThatThrownBy(() -> keys.put(PutRequest.getDefaultInstance())).hasMessageContaining("INVALID_ARGUMENT");
    }

    @Test
    void aNodeJoinsFillsAndIsDecommissioned() throws IOException {
        EmbeddedNode n1 = start("n1");
        channel = NettyChannelBuilder.forAddress("127.0.0.1", n1.port())
                .usePlaintext()
                .build();
        ends.add(channel::shutdownNow);
        var cluster = ClusterServiceGrpc.newBlockingStub(channel);
        Until.isTrue(
                PATIENCE,
                "n1 serves",
                () -> n1.isReadyWith(Set.of("n1")).toCompletableFuture().join());
        load();
        EmbeddedNode n2 = start("n2", "--seeds=127.0.0.1:" + n1.port(), "--expect=1");
        Until.isTrue(
                PATIENCE,
                "n2 has joined",
                () -> cluster.planLayout(PlanLayoutRequest.getDefaultInstance()).getMovesCount() > 0);
        // No move begins while moves are paused. The limit keeps these from ending before the pause.
        var _ = cluster.controlMoves(
                ControlMovesRequest.newBuilder().setBytesPerSecond(1_000_000).build());
        var _ = cluster.rebalance(RebalanceRequest.getDefaultInstance());
        var _ = cluster.controlMoves(
                ControlMovesRequest.newBuilder().setPaused(true).build());

        List<NodeActivity> filling =
                await("n2 copies", nodes -> nodes.getLast().getCopy().getTotalBytes() > 0);
        NodeActivity first = filling.getFirst();
        assertThat(List.of(
                        first.getRequests().getReads(),
                        first.getRequests().getWrites(),
                        first.getRequests().getFailures()))
                .containsExactly(1L, KEYS + 1L, 1L);
        assertThat(first.getRequests().getLatencyCountsList().stream()
                        .mapToLong(each -> each)
                        .sum())
                .isEqualTo(KEYS + 2);
        // The estimate can be some seconds old.
        var _ = await("n1 counts its keys", nodes -> nodes.getFirst().getData().getKeysEstimate() == KEYS);
        assertThat(filling).noneMatch(NodeActivity::hasSources);
        assertThat(filling.getLast().getCopy().getTotalBytes()).isGreaterThan(KEYS / 2L * VALUE_BYTES);

        var _ = cluster.controlMoves(ControlMovesRequest.newBuilder()
                .setPaused(false)
                .setBytesPerSecond(0)
                .build());
        NodeActivity second = await(
                        "n2 has all",
                        nodes -> !nodes.getLast().hasCopy()
                                && nodes.getLast().getLag().getKnown())
                .getLast();
        assertThat(second.getState()).isEqualTo(ActivityState.ACTIVITY_STATE_ANSWERED);
        assertThat(second.getData().getPartitions()).isEqualTo(4);
        assertThat(second.getRequests().getWrites()).isZero();
        String verdict = "All 4 partitions have 2 of 3 replicas: more are added when there are enough nodes.";
        Until.isTrue(PATIENCE, "the node and the command say that both nodes vote", () -> {
            String judged = health().getVerdict();
            return judged.startsWith(verdict)
                    && Run.of("cluster", "status", "-o", "raw", "-e", "127.0.0.1:" + n1.port())
                            .out()
                            .equals(judged + "\n");
        });

        assertThat(cluster.decommission(
                                DecommissionRequest.newBuilder().setNode("n2").build())
                        .getPartitions())
                .isEqualTo(4);
        assertThat(await("n2 has left", nodes -> nodes.size() == 1).getFirst().getNode())
                .isEqualTo("n1");
        assertThat(List.of(n1.failure(), n2.failure())).allMatch(Optional::isEmpty);
    }
}
