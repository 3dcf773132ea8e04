package io.dotkv.client.internal;

import io.dotkv.client.call.Endpoint;
import io.dotkv.wire.ConnectBackoff;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * One connection to each endpoint in use, all on one event-loop thread. Callbacks run on that thread and never block
 * it.
 *
 * <p>Threading: any thread.
 */
public final class Channels implements AutoCloseable {
    /** The largest message that a call takes, and what it tells the node. */
    public static final int MAX_ANSWER_BYTES = 64 << 20;

    private static final int CONNECT_TIMEOUT_MILLIS = 2_000;
    private static final long CLOSE_MILLIS = 500;

    /** So long the loop takes what a channel that was not closed in time still hands to it. */
    private static final long QUIET_MILLIS = 200;

    /** Held, because a logger that nobody holds forgets its level. */
    private static final List<Logger> TRANSPORT = List.of(Logger.getLogger("io.grpc"), Logger.getLogger("io.netty"));

    private final Map<Endpoint, ManagedChannel> open = new ConcurrentHashMap<>();
    private final EventLoopGroup loop;
    private final Credentials credentials;
    private final long warmUpNanos;

    public Channels() {
        this(Credentials.NONE);
    }

    public Channels(Credentials credentials) {
        this.credentials = credentials;
        quietLogs();
        loop = new MultiThreadIoEventLoopGroup(
                1, Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        warmUpNanos = TransportWarmUp.once(loop);
    }

    /**
     * The first connection of a process loads the classes of sockets, TLS and HTTP/2. This makes it before any timeout
     * begins. It waits as long as the warm-up took at most, which tells how slow this machine is.
     */
    void connectIfFirst(Endpoint endpoint) {
        if (warmUpNanos > 0) {
            TransportWarmUp.connect(to(endpoint), warmUpNanos);
        }
    }

    /** What the transport warns of, such as an unknown name, is said in a sentence where the call fails. */
    static void quietLogs() {
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
        TRANSPORT.forEach(logger -> logger.setLevel(Level.SEVERE));
    }

    /** The connection to an endpoint; made at its first call. */
    public synchronized ManagedChannel to(Endpoint endpoint) {
        return open.computeIfAbsent(endpoint, this::connect);
    }

    /** The event-loop thread, for timers and for work that has to stay on it. */
    public ScheduledExecutorService loop() {
        return loop;
    }

    private ManagedChannel connect(Endpoint endpoint) {
        return credentials
                .applyTo(NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port()))
                .directExecutor()
                .eventLoopGroup(loop)
                .channelType(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .maxInboundMessageSize(MAX_ANSWER_BYTES)
                .disableRetry()
                .intercept(reconnecting(endpoint))
                .build();
    }

    /** After failures gRPC pauses for up to two minutes. Callers have their own pauses, so each call ends this one. */
    private ClientInterceptor reconnecting(Endpoint endpoint) {
        return new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                ConnectBackoff.reset(Objects.requireNonNull(open.get(endpoint)));
                return next.newCall(method, options);
            }
        };
    }

    /** Makes a server run on the same thread, too. */
    public NettyServerBuilder serve(NettyServerBuilder server) {
        return server.directExecutor()
                .bossEventLoopGroup(loop)
                .workerEventLoopGroup(loop)
                .channelType(Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class);
    }

    /** A loop must not end before what runs on it. */
    private static void awaitEnd(ManagedChannel channel) {
        try {
            var _ = channel.awaitTermination(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public synchronized void close() {
        open.values().forEach(ManagedChannel::shutdownNow);
        open.values().forEach(Channels::awaitEnd);
        var _ = loop.shutdownGracefully(QUIET_MILLIS, 2_000, TimeUnit.MILLISECONDS);
    }
}
