package io.dotkv.replication.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.system.ThreadScheduler;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.proto.backup.v1.BackupServiceGrpc;
import io.dotkv.proto.backup.v1.DescribeSourceRequest;
import io.dotkv.proto.backup.v1.ReadSnapshotRequest;
import io.dotkv.proto.backup.v1.ReadSnapshotResponse;
import io.dotkv.proto.feed.v1.FeedServiceGrpc;
import io.dotkv.proto.feed.v1.WatchRequest;
import io.dotkv.proto.feed.v1.WatchResponse;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.backup.grpc.BackupGrpcService;
import io.dotkv.replication.feed.grpc.FeedGrpcService;
import io.dotkv.replication.grpc.stream.StreamBudget;
import io.dotkv.storage.api.Partitioning;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Watches and snapshots of a large value, whose clients pause. Their budget has a clock that the test moves. */
@Tag("integration")
class StreamMemoryTest {
    private static final int VALUE_BYTES = 1_000_000;
    private static final long LIMIT_BYTES = 4L * VALUE_BYTES;

    private final SingleNode node = new SingleNode();
    private final AtomicLong nanos = new AtomicLong();
    private final ThreadScheduler scheduler = new ThreadScheduler("test-streams", (thread, failure) -> {});
    private final StreamBudget budget = new StreamBudget(
            LIMIT_BYTES,
            new Clock() {
                @Override
                public long monotonicNanos() {
                    return nanos.get();
                }

                @Override
                public long wallMillis() {
                    return 0;
                }
            },
            scheduler);
    private final Server server;
    private final ManagedChannel channel;

    /** A client that reads nothing until it resumes. */
    private final class Paused<Q, R extends MessageLite> extends ClientCall.Listener<R> {
        final ClientCall<Q, R> call;
        private final CompletableFuture<Status.Code> end = new CompletableFuture<>();
        private final AtomicLong bytes = new AtomicLong();

        Paused(MethodDescriptor<Q, R> method, Q request) {
            call = channel.newCall(method, CallOptions.DEFAULT);
            call.start(this, new Metadata());
            call.sendMessage(request);
            call.halfClose();
        }

        Paused<Q, R> resume() {
            call.request(Integer.MAX_VALUE / 2);
            return this;
        }

        @Override
        public void onMessage(R message) {
            bytes.addAndGet(message.getSerializedSize());
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            end.complete(status.getCode());
        }

        Status.Code awaitEnd() {
            Until.isTrue("the stream ends", end::isDone);
            return end.join();
        }

        void assertServed() {
            assertThat(awaitEnd()).isEqualTo(Status.Code.OK);
            assertThat(bytes).hasValueGreaterThan(VALUE_BYTES);
        }
    }

    StreamMemoryTest() throws IOException {
        String name = InProcessServerBuilder.generateName();
        Rpcs rpcs = new Rpcs(
                node.api(),
                () -> Principal.ANONYMOUS,
                SingleNode.CLOCK,
                ReplicationGrpcSettings.defaults(),
                budget,
                _ -> {});
        server = InProcessServerBuilder.forName(name)
                .directExecutor()
                .addService(new FeedGrpcService(rpcs))
                .addService(new BackupGrpcService(rpcs))
                .build()
                .start();
        channel = InProcessChannelBuilder.forName(name).build();
        node.served()
                .blocking()
                .put(PutRequest.newBuilder()
                        .setKey("k")
                        .setRawValue(ByteString.copyFrom(new byte[VALUE_BYTES]))
                        .build());
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
        node.close();
        scheduler.close();
    }

    private Paused<WatchRequest, WatchResponse> watch() {
        return new Paused<>(
                FeedServiceGrpc.getWatchMethod(),
                WatchRequest.newBuilder()
                        .setKey("k")
                        .setFromBeginning(true)
                        .setUntilCaughtUp(true)
                        .build());
    }

    private Paused<ReadSnapshotRequest, ReadSnapshotResponse> snapshot() {
        String cluster = BackupServiceGrpc.newBlockingStub(channel)
                .describeSource(DescribeSourceRequest.getDefaultInstance())
                .getClusterId();
        return new Paused<>(
                BackupServiceGrpc.getReadSnapshotMethod(),
                ReadSnapshotRequest.newBuilder()
                        .setClusterId(cluster)
                        .setPartition(
                                new Partitioning(16).partitionOf(Key.of("k")).number())
                        .build());
    }

    /** Three snapshots that hold all that streams of their age may have. */
    private List<? extends Paused<?, ?>> fillBudget() {
        List<? extends Paused<?, ?>> holders =
                Stream.generate(this::snapshot).limit(3).toList();
        Until.isTrue("the snapshots are held", () -> budget.heldBytes() > 3L * VALUE_BYTES);
        return holders;
    }

    @Test
    void manyWatchersAreAllServedInTurn() {
        Stream.generate(() -> watch().resume()).limit(20).toList().forEach(Paused::assertServed);
        Until.isTrue("all is given back", () -> budget.heldBytes() == 0);
    }

    @Test
    void watchersWaitForPausedClientsAndAreServedWhenTheseRead() {
        List<? extends Paused<?, ?>> holders = fillBudget();
        Paused<?, ?> watcher = watch().resume();
        Until.isTrue("a heartbeat comes meanwhile", () -> watcher.bytes.get() > 0);
        assertThat(watcher.bytes).hasValueLessThan(VALUE_BYTES);
        holders.forEach(each -> each.resume().assertServed());
        watcher.assertServed();
    }

    @Test
    void streamsBehindStuckClientsAreToldToComeAgain() {
        List<? extends Paused<?, ?>> holders = fillBudget();
        List<Paused<?, ?>> others = List.of(watch().resume(), snapshot().resume());
        Until.isTrue("a heartbeat comes", () -> others.getFirst().bytes.get() > 0);
        nanos.addAndGet(10_000_000_000L);
        assertThat(others.getFirst().awaitEnd()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(others.getLast().awaitEnd()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        watch().resume().assertServed();
        holders.forEach(each -> each.call.cancel("gone", null));
        Until.isTrue("all is given back", () -> budget.heldBytes() == 0);
    }
}
