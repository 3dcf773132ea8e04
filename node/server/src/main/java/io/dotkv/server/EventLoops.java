package io.dotkv.server;

import io.dotkv.server.connection.HttpHandlers;
import io.dotkv.server.connection.HttpPort;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The event-loop threads for all network connections. They use epoll if it is available. Handlers run on them and never
 * block.
 */
public final class EventLoops implements AutoCloseable {
    private final boolean epoll = Epoll.isAvailable();
    private final EventLoopGroup workers;

    public EventLoops(int threads) {
        IoHandlerFactory handlers = epoll ? HalfClosingEpoll.newFactory() : NioIoHandler.newFactory();
        workers = new MultiThreadIoEventLoopGroup(threads, handlers);
    }

    public EventLoopGroup workers() {
        return workers;
    }

    /** One of the threads: what is given to it runs in order. */
    public Executor one() {
        return workers.next();
    }

    /**
     * The loop of the calling thread: what is given to it runs at the end of its turn. For other threads it runs at
     * once.
     */
    public Executor current() {
        return currentOr(() -> Runnable::run);
    }

    /** The loop of the calling thread, or for other threads the given executor. */
    public Executor currentOr(Supplier<Executor> other) {
        for (EventExecutor loop : workers) {
            if (loop.inEventLoop()) {
                return loop;
            }
        }
        return other.get();
    }

    /** The loop of the calling thread, or for other threads any. */
    public EventLoop currentOrAny() {
        return (EventLoop) currentOr(workers::next);
    }

    public Class<? extends Channel> channelType() {
        return epoll ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    ServerChannel newServerChannel() {
        return epoll ? new EpollServerSocketChannel() : new NioServerSocketChannel();
    }

    /** Opens a port for HTTP/1 on these threads. */
    public HttpPort listen(
            InetSocketAddress address, Optional<Supplier<SslContext>> tls, HttpHandlers http, Duration lifetime)
            throws IOException {
        ChannelFactory<ServerChannel> sockets = this::newServerChannel;
        return new HttpPort(address, new ServerBootstrap().group(workers).channelFactory(sockets), tls, http, lifetime);
    }

    @Override
    public void close() {
        var _ = workers.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
