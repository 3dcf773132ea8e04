package io.dotkv.server;

import io.dotkv.kernel.ClientMemory;
import io.dotkv.kernel.NodeIdentity;
import io.dotkv.server.limits.MemoryPlan;
import io.dotkv.tls.NodeCertificates;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyChannelBuilder;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Lets everybody do everything, without TLS. */
class OpenGuard implements Guard {
    static ServerSettings onLoopback(WireCompression compression) {
        return new ServerSettings(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                compression,
                new MemoryPlan(0, 0, 0, 0, 64L << 20),
                new ClientMemory(0, 0),
                () -> 0);
    }

    /** A server on a free port that nothing guards or observes. */
    static NodeServer server(EventLoops loops, WireCompression compression, BindableService... services) {
        return new NodeServer(
                onLoopback(compression),
                loops,
                new OpenGuard(),
                Stream.of(services)
                        .map(service -> LayerService.of(service, () -> NodeIdentity.UNKNOWN))
                        .toList(),
                new CallObservers(List.of(), List.of()));
    }

    @Override
    public Optional<NodeCertificates> certificates() {
        return Optional.empty();
    }

    @Override
    public int connectionsPerAddress() {
        return Integer.MAX_VALUE;
    }

    @Override
    public ServerServiceDefinition guard(ServerServiceDefinition service) {
        return service;
    }

    @Override
    public InputStream bounded(MethodDescriptor<?, ?> method, InputStream request, int maxBytes) {
        return request;
    }

    @Override
    public NettyChannelBuilder secure(NettyChannelBuilder builder) {
        return builder.usePlaintext();
    }

    @Override
    public BindableService service() {
        return () -> ServerServiceDefinition.builder("none").build();
    }
}
