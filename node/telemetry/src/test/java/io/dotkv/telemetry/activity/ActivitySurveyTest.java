package io.dotkv.telemetry.activity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.cluster.api.Addresses;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.Member;
import io.dotkv.kernel.NodeId;
import io.dotkv.proto.node.v1.ActivityState;
import io.dotkv.proto.node.v1.GetActivityRequest;
import io.dotkv.proto.node.v1.GetActivityResponse;
import io.dotkv.proto.node.v1.NodeActivity;
import io.dotkv.proto.node.v1.NodeServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members that do not answer. Real ones are asked in the launcher. */
@Tag("integration")
class ActivitySurveyTest {
    private static final NodeId SELF = new NodeId("n1");

    private final SteppedClock clock = new SteppedClock();
    private final List<String> asked = new ArrayList<>();
    private final List<Member> members = new ArrayList<>(List.of(member("n1", Health.ALIVE)));
    private final List<Runnable> ends = new ArrayList<>();
    private ManagedChannel refusing;
    private ManagedChannel silent;
    private final ActivitySurvey survey = new ActivitySurvey(
            new OwnActivity(
                    SELF, Optional.of(new RequestTally(clock)), Optional.of(_ -> new CompletableFuture<>()), clock),
            () -> Optional.of(new ClusterView(SELF, 1, Optional.empty(), members)),
            (_, address) -> {
                asked.add(address);
                return address.startsWith("refusing") ? refusing : silent;
            },
            clock);

    @BeforeEach
    void listen() throws IOException {
        refusing = serve(new NodeServiceGrpc.NodeServiceImplBase() {});
        silent = serve(new NodeServiceGrpc.NodeServiceImplBase() {
            @Override
            public void getActivity(GetActivityRequest request, StreamObserver<GetActivityResponse> out) {}
        });
    }

    private ManagedChannel serve(NodeServiceGrpc.NodeServiceImplBase service) throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(service)
                .build()
                .start();
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        server.getListenSockets().getFirst())
                .usePlaintext()
                .build();
        ends.addAll(List.of(channel::shutdownNow, server::shutdownNow));
        return channel;
    }

    @AfterEach
    void end() {
        ends.forEach(Runnable::run);
    }

    private static Member member(String name, Health health) {
        Optional<String> at = Optional.of(name + ":1");
        return new Member(new NodeId(name), 1, health, new Addresses(at, at, at, at), name, 1, name, "", 0);
    }

    private CompletableFuture<GetActivityResponse> ask() {
        return survey.answer(GetActivityRequest.getDefaultInstance()).toCompletableFuture();
    }

    @Test
    void membersThatAreDeadRefusingOrSilentAreMarkedAndAStuckStorageIsLeftOut() throws Exception {
        members.addAll(List.of(
                member("dead", Health.DEAD), member("refusing", Health.ALIVE), member("silent", Health.SUSPECT)));
        // The first call of a channel can take longer than a survey waits.
        assertThatThrownBy(() ->
                        NodeServiceGrpc.newBlockingStub(refusing).getActivity(GetActivityRequest.getDefaultInstance()))
                .hasMessageContaining("UNIMPLEMENTED");

        GetActivityResponse answer = ask().get(1, TimeUnit.MINUTES);

        assertThat(answer.getNodesList())
                .extracting(NodeActivity::getState)
                .containsExactly(
                        ActivityState.ACTIVITY_STATE_DOWN,
                        ActivityState.ACTIVITY_STATE_ANSWERED,
                        ActivityState.ACTIVITY_STATE_SILENT,
                        ActivityState.ACTIVITY_STATE_SILENT);
        assertThat(answer.getNodes(1)).matches(own -> own.hasRequests() && !own.hasData());
        assertThat(asked).containsOnly("refusing:1", "silent:1");
    }

    @Test
    void callersShareASurveyForATimeThatGrowsWithTheMembers() {
        members.add(member("refusing", Health.ALIVE));
        assertThat(ask()).isSameAs(ask());
        assertThat(asked).hasSize(1);
        for (int number = members.size(); number < 200; number++) {
            members.add(member("dead" + number, Health.DEAD));
        }
        clock.nanos += TimeUnit.MILLISECONDS.toNanos(3_999);
        var _ = ask();
        assertThat(asked).hasSize(1);
        clock.nanos += TimeUnit.MILLISECONDS.toNanos(1);
        var _ = ask();
        assertThat(asked).hasSize(2);
    }
}
