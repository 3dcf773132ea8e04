package io.dotkv.client.internal;

import com.google.common.util.concurrent.Uninterruptibles;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.local.LocalChannel;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Loads the classes of a call before the time of the first one begins. On a busy machine that takes seconds, which a
 * timeout would hold against the node. The call goes to an address inside this process, where nothing listens.
 */
final class TransportWarmUp {
    private static final long LONGEST_SECONDS = 60;
    private static final AtomicBoolean DONE = new AtomicBoolean();
    /** What the warm-up took, until the first connection is made. It tells how slow this machine is. */
    private static final AtomicLong TOOK_NANOS = new AtomicLong();

    private TransportWarmUp() {}

    /** Does nothing after the first time. */
    static void once(EventLoopGroup loop) {
        if (DONE.getAndSet(true)) {
            return;
        }
        long startNanos = System.nanoTime();
        ManagedChannel nowhere = NettyChannelBuilder.forAddress(new LocalAddress("dotkv-warm-up"))
                .channelType(LocalChannel.class, LocalAddress.class)
                .eventLoopGroup(loop)
                // gRPC sets it, and Netty would warn that a local channel has no such option.
                .withOption(ChannelOption.SO_KEEPALIVE, null)
                .overrideAuthority("localhost")
                .usePlaintext()
                .directExecutor()
                .disableRetry()
                .build();
        try {
            var unused = ClientCalls.blockingUnaryCall(
                    nowhere,
                    ReplicationServiceGrpc.getGetMethod(),
                    CallOptions.DEFAULT.withDeadlineAfter(LONGEST_SECONDS, TimeUnit.SECONDS),
                    GetRequest.getDefaultInstance());
        } catch (StatusRuntimeException expected) {
            // The classes are loaded.
        } finally {
            nowhere.shutdownNow();
        }
        TOOK_NANOS.set(System.nanoTime() - startNanos);
    }

    /**
     * The first connection of a process loads the classes of sockets, TLS and HTTP/2. This makes it before any timeout
     * begins. It waits as long as the warm-up took at most.
     */
    static void connectIfFirst(Supplier<ManagedChannel> first) {
        long patienceNanos = TOOK_NANOS.getAndSet(0);
        if (patienceNanos == 0) {
            return;
        }
        ManagedChannel channel = first.get();
        long endNanos = System.nanoTime() + patienceNanos;
        ConnectivityState state = channel.getState(true);
        while (state == ConnectivityState.IDLE || state == ConnectivityState.CONNECTING) {
            CountDownLatch changed = new CountDownLatch(1);
            channel.notifyWhenStateChanged(state, changed::countDown);
            if (!Uninterruptibles.awaitUninterruptibly(changed, endNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                return;
            }
            state = channel.getState(false);
        }
    }
}
