package io.dotkv.bench;

import io.dotkv.client.call.Endpoint;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A node without a database. One event-loop thread coordinates requests and acknowledges those of others. */
final class FloorNode implements AutoCloseable {
    private static final int JOURNAL_BUFFERS = 16;
    private static final int MAX_MESSAGE_BYTES = 64 << 20;

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
            1, Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    private final List<ManagedChannel> channels;
    private final @Nullable FloorJournal journal;
    private final Server server;

    /** @param journalFile a new file in which writes are synced before they are acknowledged */
    FloorNode(Endpoint listen, List<Endpoint> peers, int valueBytes, @Nullable Path journalFile) throws IOException {
        try {
            journal = journalFile == null ? null : new FloorJournal(journalFile, JOURNAL_BUFFERS, loop);
        } catch (IOException e) {
            var _ = loop.shutdownGracefully();
            throw e;
        }
        FloorReplica replica = new FloorReplica(journal);
        channels = peers.stream().map(this::connect).toList();
        List<FloorPeer> others =
                channels.stream().map(peer -> new FloorPeer(peer, loop)).toList();
        server = NettyServerBuilder.forAddress(new InetSocketAddress(listen.host(), listen.port()))
                .directExecutor()
                .bossEventLoopGroup(loop)
                .workerEventLoopGroup(loop)
                .channelType(Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .addService(new FloorCoordinator(others, replica, valueBytes))
                .addService(replica)
                .addService(new HealthStatusManager().getHealthService())
                .build();
    }

    private ManagedChannel connect(Endpoint peer) {
        return NettyChannelBuilder.forAddress(peer.host(), peer.port())
                .usePlaintext()
                .directExecutor()
                .eventLoopGroup(loop)
                .channelType(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class)
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .disableRetry()
                .build();
    }

    void start() throws IOException {
        server.start();
    }

    void awaitEnd() throws InterruptedException {
        server.awaitTermination();
    }

    int port() {
        return server.getPort();
    }

    void stop() {
        server.shutdownNow();
    }

    @Override
    public void close() throws IOException {
        stop();
        channels.forEach(ManagedChannel::shutdownNow);
        var _ = loop.shutdownGracefully(200, 2_000, TimeUnit.MILLISECONDS);
        if (journal != null) {
            journal.close();
        }
    }
}
