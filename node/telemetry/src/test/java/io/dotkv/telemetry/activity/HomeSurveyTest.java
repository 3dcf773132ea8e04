package io.dotkv.telemetry.activity;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedMap;
import io.dotkv.cluster.api.Addresses;
import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.layout.Formation;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.proto.node.v1.GetHomesRequest;
import io.dotkv.proto.node.v1.NodeHome;
import io.dotkv.proto.node.v1.RegionHomes;
import io.dotkv.replication.api.HomeCensus;
import io.dotkv.replication.api.HomeChange;
import io.dotkv.replication.api.HomeHistory;
import io.dotkv.replication.api.HomeReports;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Three members hold two partitions. The layout prefers n1, and a member that was not started lacks the rpc. */
class HomeSurveyTest {
    private static final List<NodeId> NODES =
            Stream.of("n1", "n2", "n3").map(NodeId::new).toList();
    private static final Agreement AGREED = Agreement.of(ClusterState.first(
            new Formation("0".repeat(32), Bytes.wrap(new byte[32]), NODES, List.of("a", "b", "c"), 2, 3)));
    private static final HomeCensus AT_SECOND = new HomeCensus(
            ImmutableSortedMap.of(new PartitionId(0), NODES.get(1), new PartitionId(1), NODES.get(1)), 0, 0);

    private final Map<NodeId, HomeSurvey> surveys = new TreeMap<>();

    private record FixedReports(HomeCensus found, HomeHistory history) implements HomeReports {
        @Override
        public CompletionStage<HomeCensus> census() {
            return CompletableFuture.completedFuture(found);
        }
    }

    private HomeSurvey start(int index, Optional<HomeReports> own) {
        Optional<String> at = Optional.of("host:1");
        List<Member> members = NODES.stream()
                .map(node -> new Member(
                        node, 1, Health.ALIVE, new Addresses(at, at, at, at), node.name(), 1, node.name(), "", 0))
                .toList();
        ClusterView view = new ClusterView(NODES.get(index), 3, Optional.of(AGREED), members);
        HomeSurvey survey =
                new HomeSurvey(own, () -> Optional.of(view), (node, _) -> new DirectChannel(node), new SteppedClock());
        surveys.put(view.self(), survey);
        return survey;
    }

    private HomeSurvey start(int index, HomeCensus census, HomeChange... changes) {
        return start(index, Optional.of(new FixedReports(census, new HomeHistory(List.of(changes)))));
    }

    private static RegionHomes ask(HomeSurvey survey) {
        return survey.answer(GetHomesRequest.getDefaultInstance())
                .toCompletableFuture()
                .join()
                .getRegions(0);
    }

    @Test
    void aNodeWithoutCommandsTellsTheChangesThatAnotherHasSeen() {
        HomeChange change = new HomeChange(
                1_234_567,
                NODES.get(0),
                NODES.get(1),
                true,
                40,
                AT_SECOND.homes().keySet());
        start(1, HomeCensus.EMPTY, change);
        RegionHomes region = ask(start(2, AT_SECOND));
        assertThat(region.getHomesList())
                .containsExactly(NodeHome.newBuilder()
                        .setNode("n2")
                        .addPartitions(0)
                        .addPartitions(1)
                        .build());
        assertThat(region.getPartitionsUnknown()).isZero();
        assertThat(region.getChangesList()).map(HomeMessages::decode).containsExactly(change);
    }

    @Test
    void aProcessThatCoordinatesNothingDependsOnAnother() {
        assertThat(ask(start(2, Optional.empty())).getPartitionsUnknown()).isEqualTo(2);
        start(0, AT_SECOND);
        assertThat(ask(start(2, Optional.empty())).getHomes(0).getNode()).isEqualTo("n2");
    }

    @Test
    void theGaugeFollowsTheEpochAndOtherwiseTheLayoutUnlessTheMajorityIsLost() {
        assertThat(gauges(AT_SECOND)).containsExactly(false, true, false);
        assertThat(gauges(new HomeCensus(ImmutableSortedMap.of(), 2, 0))).containsExactly(true, false, false);
        assertThat(gauges(new HomeCensus(ImmutableSortedMap.of(), 0, 2))).containsOnly(false);
    }

    private List<Boolean> gauges(HomeCensus census) {
        return Stream.of(0, 1, 2)
                .map(index ->
                        start(index, census).isHome().toCompletableFuture().join())
                .toList();
    }

    /** Calls the survey of a node on the same thread, so that no deadline can pass. */
    private final class DirectChannel extends Channel {
        private final NodeId node;

        DirectChannel(NodeId node) {
            this.node = node;
        }

        @Override
        public String authority() {
            return node.name();
        }

        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            return new ClientCall<>() {
                private Listener<R> listener = new Listener<>() {};

                @Override
                public void start(Listener<R> given, Metadata headers) {
                    listener = given;
                }

                @Override
                public void sendMessage(Q request) {
                    HomeSurvey survey = surveys.get(node);
                    if (survey != null) {
                        listener.onMessage(method.parseResponse(survey.answer((GetHomesRequest) request)
                                .toCompletableFuture()
                                .join()
                                .toByteString()
                                .newInput()));
                    }
                    listener.onClose(survey == null ? Status.UNIMPLEMENTED : Status.OK, new Metadata());
                }

                @Override
                public void request(int messages) {}

                @Override
                public void cancel(@Nullable String message, @Nullable Throwable cause) {}

                @Override
                public void halfClose() {}
            };
        }
    }
}
