package io.dotkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.replication.v1.ScanRequest;
import io.dotkv.proto.replication.v1.ScanResponse;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class ReflectingClientsTest {
    private final List<Integer> limits = new CopyOnWriteArrayList<>();

    @Test
    void onlyTheConnectionThatUsedReflectionGetsPartialAnswersUnasked() throws Exception {
        EventLoops loops = new EventLoops(1);
        NodeServer server = OpenGuard.server(loops, WireCompression.NONE, new Limits());
        server.start();
        ManagedChannel reflecting = NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                .usePlaintext()
                .build();
        ManagedChannel generated = NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                .usePlaintext()
                .build();
        try {
            var reflection = ServerReflectionGrpc.newBlockingV2Stub(reflecting)
                    .withDeadlineAfter(60, TimeUnit.SECONDS)
                    .serverReflectionInfo();
            reflection.write(
                    ServerReflectionRequest.newBuilder().setListServices("").build());
            assertThat(reflection.read()).isNotNull();

            assertThat(limitsOf(reflecting, 0)).containsExactly(4 << 20, 4 << 20);
            assertThat(limitsOf(reflecting, 9 << 20)).containsExactly(9 << 20, 9 << 20);
            assertThat(limitsOf(generated, 0)).containsExactly(0, 0);
        } finally {
            reflecting.shutdownNow();
            generated.shutdownNow();
            server.stop(0);
            loops.close();
        }
    }

    /** The limits with which a get and a scan arrive. */
    private List<Integer> limitsOf(Channel channel, int given) {
        limits.clear();
        var stub = ReplicationServiceGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
        var _ = stub.get(GetRequest.newBuilder().setMaxAnswerBytes(given).build());
        var _ = stub.scan(ScanRequest.newBuilder().setMaxAnswerBytes(given).build());
        return limits;
    }

    private final class Limits extends ReplicationServiceGrpc.ReplicationServiceImplBase {
        @Override
        public void get(GetRequest request, StreamObserver<GetResponse> out) {
            limits.add(request.getMaxAnswerBytes());
            out.onNext(GetResponse.getDefaultInstance());
            out.onCompleted();
        }

        @Override
        public void scan(ScanRequest request, StreamObserver<ScanResponse> out) {
            limits.add(request.getMaxAnswerBytes());
            out.onNext(ScanResponse.getDefaultInstance());
            out.onCompleted();
        }
    }
}
