package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.ListenableFuture;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.proto.replication.v1.Consistency;
import io.dotkv.proto.replication.v1.PipelineRequest;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.PutResponse;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.replication.v1.ScanRequest;
import io.dotkv.proto.replication.v1.ScanResponse;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A process that is stopped and goes on later finds calls in its sockets that nobody waits for any more. */
@Tag("acceptance")
final class StoppedNodeTest extends OnSharedCluster {
    private static final int PUTS = 40;

    @Test
    void whatClientsGaveUpMeanwhileIsNeverDoneAndWhatTheyStillWaitForIs() throws Exception {
        RunningNode stopped = cluster.node(1);
        Calls.put(stopped, "put before", "v");
        stopped.pause();
        List<ListenableFuture<PutResponse>> expired = new ArrayList<>();
        List<ListenableFuture<PutResponse>> cancelled = new ArrayList<>();
        for (int put = 0; put < PUTS; put++) {
            expired.add(put(stopped, "put expired-" + put, Duration.ofMillis(500)));
            cancelled.add(put(stopped, "put cancelled-" + put, Duration.ofMinutes(2)));
        }
        List<ListenableFuture<ScanResponse>> scans = new ArrayList<>();
        for (int scan = 0; scan < 30; scan++) {
            scans.add(ReplicationServiceGrpc.newFutureStub(stopped.channel())
                    .withDeadlineAfter(1, TimeUnit.SECONDS)
                    .scan(ScanRequest.getDefaultInstance()));
        }
        Until.pause(Duration.ofSeconds(2));
        cancelled.forEach(call -> call.cancel(true));
        ListenableFuture<PutResponse> live = put(stopped, "put live", Duration.ofMinutes(1));
        Calls.await(
                "all that expires has expired",
                () -> expired.stream().allMatch(ListenableFuture::isDone)
                        && scans.stream().allMatch(ListenableFuture::isDone));
        stopped.resume();

        assertThat(live.get(60, TimeUnit.SECONDS).getAcknowledgedByCount()).isGreaterThanOrEqualTo(2);
        assertThat(stopped.replication()
                        .withDeadlineAfter(30, TimeUnit.SECONDS)
                        .scan(ScanRequest.newBuilder().setPrefix("put ").build())
                        .getEntriesList())
                .extracting(entry -> entry.getKey())
                .containsExactlyInAnyOrder("put before", "put live");
        for (int put = 0; put < PUTS; put++) {
            for (String key : List.of("put expired-" + put, "put cancelled-" + put)) {
                assertThat(Calls.values(Calls.get(cluster.node(2), key, Consistency.ALL)))
                        .as(key)
                        .isEmpty();
            }
        }
    }

    private static ListenableFuture<PutResponse> put(RunningNode node, String key, Duration time) {
        return ReplicationServiceGrpc.newFutureStub(node.channel())
                .withDeadlineAfter(time.toMillis(), TimeUnit.MILLISECONDS)
                .put(PutRequest.newBuilder().setKey(key).setValue("v").build());
    }

    @Test
    void aScanDoesNotWaitForANodeThatIsStopped() {
        Calls.put(cluster.node(1), "scanned", "v");
        cluster.node(2).pause();
        for (int scan = 0; scan < 5; scan++) {
            for (int node : new int[] {1, 3}) {
                assertThat(cluster.node(node)
                                .replication()
                                .withDeadlineAfter(20, TimeUnit.SECONDS)
                                .scan(ScanRequest.newBuilder()
                                        .setPrefix("scanned")
                                        .build())
                                .getEntriesList())
                        .hasSize(1);
            }
        }
    }

    @Test
    void whoHasLeftAWriteWithANodeLearnsWhichItIsBeforeTheWriteIsDone() {
        cluster.node(2).pause();
        AtomicReference<Metadata> headers = new AtomicReference<>();
        ListenableFuture<PutResponse> write = ReplicationServiceGrpc.newFutureStub(
                        cluster.node(1).channel())
                .withInterceptors(MetadataUtils.newCaptureMetadataInterceptor(headers, new AtomicReference<>()))
                .withDeadlineAfter(Calls.PATIENCE)
                .put(PutRequest.newBuilder()
                        .setKey("left")
                        .setValue("v")
                        .setConsistency(Consistency.ALL)
                        .build());

        // The write cannot succeed, and a failure has no headers of its own.
        Calls.await("the headers arrive", () -> headers.get() != null);
        write.cancel(true);

        assertThat(headers.get().get(Metadata.Key.of("dotkv-coordinator", Metadata.ASCII_STRING_MARSHALLER)))
                .isEqualTo("n1");
    }

    @Test
    void aPipelineThatWasIdleDuringAPauseGetsItsFullTimeoutsLater() throws Exception {
        RunningNode node = cluster.node(1);
        var pipeline = ReplicationServiceGrpc.newBlockingV2Stub(node.channel())
                .withDeadlineAfter(1, TimeUnit.MINUTES)
                .pipeline();
        PipelineRequest.Builder put = PipelineRequest.newBuilder()
                .setPut(PutRequest.newBuilder().setKey("idle").setValue("v").setConsistency(Consistency.ONE));
        pipeline.write(put.setId(1).build());
        assertThat(pipeline.read().getFailure().getMessage()).isEmpty();

        node.pause();
        Until.pause(Duration.ofSeconds(2));
        node.resume();
        Until.pause(Duration.ofSeconds(3));

        pipeline.write(put.setId(2).setTimeoutMillis(3_500).build());
        assertThat(pipeline.read().getFailure().getMessage()).isEmpty();
        pipeline.halfClose();
    }
}
