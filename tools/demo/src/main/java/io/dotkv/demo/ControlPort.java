package io.dotkv.demo;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Set;

/** The loopback port at which a demo takes the calls that its nodes pass on. It refuses those without its secret. */
final class ControlPort implements AutoCloseable {
    static final Metadata.Key<String> SECRET = Metadata.Key.of("dotkv-demo-secret", Metadata.ASCII_STRING_MARSHALLER);

    /** The port of the node that has passed the call on. */
    static final Metadata.Key<String> CARRIER = Metadata.Key.of("dotkv-demo-carrier", Metadata.ASCII_STRING_MARSHALLER);

    private static final Context.Key<String> CARRIER_OF_CALL = Context.key("carrier");
    private static final int SECRET_BYTES = 32;
    private static final int MAX_MESSAGE_BYTES = 1024;

    private final String secret;
    private final Server server;

    /** Listens on a port that the system chooses. */
    ControlPort(BindableService service) throws IOException {
        byte[] random = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(random);
        secret = HexFormat.of().formatHex(random);
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.ofLiteral(DemoNode.LOOPBACK), 0))
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .addService(service)
                .intercept(new SecretCheck())
                .build()
                .start();
    }

    /** What nodes need to call it, with nobody cut off. */
    DemoLink link() {
        return new DemoLink(ProcessHandle.current().pid(), server.getPort(), secret, Set.of());
    }

    /** Whether the current call has come through this node. */
    static boolean isCarriedBy(DemoNode node) {
        return Integer.toString(node.listen().port()).equals(CARRIER_OF_CALL.get());
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    private final class SecretCheck implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            String given = headers.get(SECRET);
            if (given == null || !MessageDigest.isEqual(given.getBytes(US_ASCII), secret.getBytes(US_ASCII))) {
                call.close(
                        Status.UNAUTHENTICATED.withDescription("this port is for the nodes of the demo; call a node"),
                        new Metadata());
                return new ServerCall.Listener<>() {};
            }
            return Contexts.interceptCall(
                    Context.current().withValue(CARRIER_OF_CALL, headers.get(CARRIER)), call, headers, next);
        }
    }
}
