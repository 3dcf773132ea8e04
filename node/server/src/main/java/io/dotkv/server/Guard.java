package io.dotkv.server;

import io.dotkv.tls.NodeCertificates;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyChannelBuilder;
import java.io.InputStream;
import java.util.Optional;

/** Decides who may connect to a server, and what they may call. Any thread. */
public interface Guard {
    /** With them the server speaks TLS. */
    Optional<NodeCertificates> certificates();

    int connectionsPerAddress();

    /** The same service behind the checks. */
    ServerServiceDefinition guard(ServerServiceDefinition service);

    /** The same request, unless parsing it would take too much memory. */
    InputStream bounded(MethodDescriptor<?, ?> method, InputStream request, int maxBytes);

    /** The same builder of a channel to another node, with TLS if this one has certificates. */
    NettyChannelBuilder secure(NettyChannelBuilder builder);

    /** The gRPC service for the policy. */
    BindableService service();
}
