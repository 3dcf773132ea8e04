package io.dotkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.NodeIdentity;
import io.dotkv.proto.storage.v1.DescribeRequest;
import io.dotkv.proto.storage.v1.StorageServiceGrpc;
import io.dotkv.wire.identity.Identification;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class CallChainTest {
    private static final NodeIdentity N1 = new NodeIdentity("cluster", "n1");

    private final List<String> passed = new CopyOnWriteArrayList<>();

    @Test
    void theGuardComesBeforeObserversAndTheServicesOwnInterceptorsLast() throws Exception {
        callMeantFor(N1, "UNIMPLEMENTED");
        assertThat(passed).containsExactly("guard", "tracing", "outer", "inner");
    }

    @Test
    void aCallForAnotherNodeIsGuardedAndNotObserved() throws Exception {
        callMeantFor(N1.withNode("n2"), "UNAVAILABLE");
        assertThat(passed).containsOnly("guard");
    }

    private void callMeantFor(NodeIdentity meant, String status) throws Exception {
        Guard guard = new OpenGuard() {
            @Override
            public ServerServiceDefinition guard(ServerServiceDefinition service) {
                return ServerInterceptors.intercept(service, noting("guard"));
            }
        };
        LayerService service = LayerService.of(
                new StorageServiceGrpc.StorageServiceImplBase() {}, () -> N1, noting("outer"), noting("inner"));
        CallObservers observers = new CallObservers(List.of(), List.of(noting("tracing")));
        try (EventLoops loops = new EventLoops(1);
                PeerChannels channels = new PeerChannels(loops, WireCompression.NONE, guard)) {
            NodeServer server = new NodeServer(
                    OpenGuard.onLoopback(WireCompression.NONE), loops, guard, List.of(service), observers);
            server.start();
            try {
                var stub = StorageServiceGrpc.newBlockingStub(
                                channels.to(meant, "127.0.0.1:" + server.port(), Identification.BY_HEADERS))
                        .withDeadlineAfter(60, TimeUnit.SECONDS);
                assertThatThrownBy(() -> stub.describe(DescribeRequest.getDefaultInstance()))
                        .hasMessageStartingWith(status);
            } finally {
                server.stop(0);
            }
        }
    }

    private ServerInterceptor noting(String name) {
        return new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                passed.add(name);
                return next.startCall(call, headers);
            }
        };
    }
}
