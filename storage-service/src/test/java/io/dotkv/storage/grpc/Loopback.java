package io.dotkv.storage.grpc;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.system.SystemClock;
import io.dotkv.kernel.system.ThreadScheduler;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.storage.api.Partitioning;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.grpc.exchange.ExchangePorts;
import io.dotkv.storage.grpc.exchange.ExchangeRoutes;
import io.dotkv.storage.grpc.exchange.ExchangeSettings;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A storage service and a client of it over a real socket, with event loops and time as in production. */
final class Loopback implements AutoCloseable {
    final ManagedChannel channel;
    final RemoteStorage remote;
    private final EventLoopGroup serverLoop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final EventLoopGroup clientLoop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final ThreadScheduler scheduler =
            new ThreadScheduler("test-scheduler", (thread, failure) -> failure.printStackTrace());
    private final Storage storage;
    private final int port;
    private Server server;

    Loopback(Storage storage) throws IOException {
        this.storage = storage;
        server = serve(0);
        port = server.getPort();
        channel = NettyChannelBuilder.forAddress(
                        InetAddress.getLoopbackAddress().getHostAddress(), port)
                .channelType(NioSocketChannel.class)
                .eventLoopGroup(clientLoop)
                .maxInboundMessageSize(ExchangeSettings.defaults().batches().maxMessageBytes())
                .directExecutor()
                .usePlaintext()
                .build();
        var route = new ExchangeRoutes.Route(channel, ports(clientLoop));
        remote = new RemoteStorage(
                "peer",
                new ExchangeRoutes(List.of(route), () -> new Partitioning(1), true),
                ExchangeSettings.defaults(),
                new ByteBudget(0));
        Until.isTrue("the stream stands", remote::isReachable);
    }

    private Server serve(int onPort) throws IOException {
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), onPort))
                .channelType(NioServerSocketChannel.class)
                .bossEventLoopGroup(serverLoop)
                .workerEventLoopGroup(serverLoop)
                .maxInboundMessageSize(ExchangeSettings.defaults().batches().maxMessageBytes())
                .directExecutor()
                .addService(InProcess.service(storage, ports(serverLoop), ExchangeSettings.defaults()))
                .build()
                .start();
    }

    private ExchangePorts ports(EventLoopGroup loop) {
        return new ExchangePorts(new SystemClock(), scheduler, new SeededRandom(1), loop);
    }

    void killServer() throws InterruptedException {
        server.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
    }

    /** Serves on the same port again. A client that tries to reach it may hold the port itself for a moment. */
    void restartServer() {
        Until.isTrue("the port is free again", () -> {
            try {
                server = serve(port);
                return true;
            } catch (IOException taken) {
                return false;
            }
        });
    }

    @Override
    public void close() {
        remote.close();
        channel.shutdownNow();
        server.shutdownNow();
        scheduler.close();
        var _ = serverLoop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        var _ = clientLoop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
