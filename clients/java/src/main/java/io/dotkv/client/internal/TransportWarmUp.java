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

/**
 * Loads the classes of a call before the time of the first one begins. On a busy machine that takes seconds, which a
 * timeout would hold against the node. The call goes to an address inside this process, where nothing listens.
 */
final class TransportWarmUp {
    private static final long LONGEST_SECONDS = 60;
    private static final AtomicBoolean DONE = new AtomicBoolean();

    private TransportWarmUp() {}

    /** Does nothing after the first time. Returns the nanoseconds that it took, or 0. */
    static long once(EventLoopGroup loop) {
        if (DONE.getAndSet(true)) {
            return 0;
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
        return System.nanoTime() - startNanos;
    }

    /** Returns when a channel has connected or failed to, or after so long. */
    static void connect(ManagedChannel channel, long patienceNanos) {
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
