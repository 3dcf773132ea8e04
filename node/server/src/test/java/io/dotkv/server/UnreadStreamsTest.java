package io.dotkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.proto.feed.v1.FeedServiceGrpc;
import io.dotkv.proto.feed.v1.WatchRequest;
import io.dotkv.proto.feed.v1.WatchResponse;
import io.dotkv.server.connection.UnreadStreams;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerInterceptors;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A stream that has ended behind an answer which does not fit into the window of its client. */
@Tag("integration")
class UnreadStreamsTest {
    private final List<Runnable> timers = new CopyOnWriteArrayList<>();
    private final List<String> ends = new CopyOnWriteArrayList<>();
    private final EventLoops loops = new EventLoops(1);
    private final NodeServer server = OpenGuard.server(
            loops,
            WireCompression.NONE,
            () -> ServerInterceptors.intercept(new LargeAnswer(), new UnreadStreams(new HeldTimers())));
    private final ManagedChannel channel;
    private final ClientCall<WatchRequest, WatchResponse> call;

    private final class LargeAnswer extends FeedServiceGrpc.FeedServiceImplBase {
        @Override
        public void watch(WatchRequest request, StreamObserver<WatchResponse> out) {
            ((ServerCallStreamObserver<WatchResponse>) out).setOnCancelHandler(() -> ends.add("dropped"));
            ((ServerCallStreamObserver<WatchResponse>) out).setOnCloseHandler(() -> ends.add("sent"));
            out.onNext(WatchResponse.newBuilder().setToken("x".repeat(2 << 20)).build());
            out.onCompleted();
        }
    }

    private final class HeldTimers implements Scheduler {
        @Override
        public void execute(Runnable task) {
            timers.add(task);
        }

        @Override
        public Cancellable schedule(Runnable task, long delayNanos) {
            timers.add(task);
            return () -> timers.remove(task);
        }
    }

    UnreadStreamsTest() throws IOException {
        server.start();
        channel = NettyChannelBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()))
                .usePlaintext()
                .flowControlWindow(64 << 10)
                .build();
        call = channel.newCall(FeedServiceGrpc.getWatchMethod(), CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(WatchRequest.getDefaultInstance());
        call.halfClose();
        Until.isTrue("the stream has ended", () -> !timers.isEmpty());
    }

    @AfterEach
    void stop() throws InterruptedException {
        channel.shutdownNow();
        server.stop(0);
        loops.close();
    }

    @Test
    void anAnswerThatStaysUnreadIsDroppedWithItsConnection() {
        assertThat(ends).isEmpty();
        timers.forEach(Runnable::run);
        Until.isTrue("the transport lets go", () -> !ends.isEmpty());
    }

    @Test
    void aClientThatReadsItKeepsItsConnection() {
        call.request(1);
        Until.isTrue("the timer is called off", timers::isEmpty);
        Until.isTrue("the answer has gone out", () -> ends.contains("sent"));
    }
}
