package io.dotkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.NodeIdentity;
import io.dotkv.proto.collection.v1.CollectionServiceGrpc;
import io.dotkv.proto.collection.v1.PopRequest;
import io.dotkv.proto.collection.v1.PopResponse;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.server.limits.NoRoom;
import io.dotkv.wire.AnswerRoom;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A call without room runs again: a read for as long as its deadline allows, and a pop when it has its room. */
class LargeAnswersTest {
    private final AtomicInteger attempts = new AtomicInteger();

    @Test
    void aReadOutlastsManyRefusals() throws Exception {
        getAfter(8, Duration.ofMinutes(1));

        assertThat(attempts).hasValue(9);
    }

    @Test
    void nearItsDeadlineAReadIsRefused() {
        assertThatThrownBy(() -> getAfter(Integer.MAX_VALUE, Duration.ofMillis(1200)))
                .hasMessageStartingWith("RESOURCE_EXHAUSTED");
    }

    @Test
    void aPopRunsAgainOnlyIfItHasAskedForRoom() throws Exception {
        var service = new CollectionServiceGrpc.CollectionServiceImplBase() {
            @Override
            public void pop(PopRequest request, StreamObserver<PopResponse> answer) {
                attempts.incrementAndGet();
                if (AnswerRoom.KEY.get().bytes() < 1_000_000) {
                    AnswerRoom.KEY.get().needs(1_000_000);
                }
                answer.onError(NoRoom.forRequest());
            }
        };

        assertThatThrownBy(() -> serve(service, Duration.ofMillis(500), channel -> {
                    var _ = CollectionServiceGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(Duration.ofMinutes(2))
                            .pop(PopRequest.getDefaultInstance());
                }))
                .hasMessageStartingWith("RESOURCE_EXHAUSTED");
        assertThat(attempts).hasValue(2);
    }

    private void getAfter(int refusals, Duration time) throws Exception {
        var service = new ReplicationServiceGrpc.ReplicationServiceImplBase() {
            @Override
            public void get(GetRequest request, StreamObserver<GetResponse> answer) {
                if (attempts.incrementAndGet() <= refusals) {
                    answer.onError(NoRoom.forRequest());
                } else {
                    answer.onNext(GetResponse.getDefaultInstance());
                    answer.onCompleted();
                }
            }
        };
        serve(service, time, channel -> {
            var _ = ReplicationServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(Duration.ofMinutes(2))
                    .get(GetRequest.getDefaultInstance());
        });
    }

    private static void serve(BindableService service, Duration time, Consumer<ManagedChannel> client)
            throws Exception {
        ServerSettings usual = OpenGuard.onLoopback(WireCompression.NONE);
        try (EventLoops loops = new EventLoops(1)) {
            NodeServer server = new NodeServer(
                    new ServerSettings(
                            usual.address(), usual.compression(), usual.memory(), usual.ofClients(), time::toNanos),
                    loops,
                    new OpenGuard(),
                    List.of(LayerService.of(service, () -> NodeIdentity.UNKNOWN)),
                    new CallObservers(List.of(), List.of()));
            server.start();
            ManagedChannel channel = ManagedChannelBuilder.forAddress("127.0.0.1", server.port())
                    .usePlaintext()
                    .build();
            try {
                client.accept(channel);
            } finally {
                channel.shutdownNow();
                server.stop(0);
            }
        }
    }
}
