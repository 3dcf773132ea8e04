package io.dotkv.telemetry.activity;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.Member;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.proto.node.v1.GetHomesRequest;
import io.dotkv.proto.node.v1.GetHomesResponse;
import io.dotkv.proto.node.v1.NodeHome;
import io.dotkv.proto.node.v1.NodeServiceGrpc;
import io.dotkv.proto.node.v1.RegionHomes;
import io.dotkv.replication.api.HomeCensus;
import io.dotkv.replication.api.HomeHistory;
import io.dotkv.replication.api.HomeReports;
import io.dotkv.wire.UnaryReply;
import io.grpc.Channel;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Gathers the homes of all regions. One coordinator of each region asks the replicas. All coordinators tell the changes
 * that they have seen, because one without commands sees none. All callers share one survey for a time that grows with
 * the members. Never blocks. Any thread.
 */
public final class HomeSurvey {
    private static final long PEER_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long LEAST_REUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long REUSE_NANOS_PER_MEMBER = TimeUnit.MILLISECONDS.toNanos(20);

    private final Optional<HomeReports> own;
    private final Supplier<Optional<ClusterView>> views;
    private final BiFunction<NodeId, String, Channel> channels;
    private final ReusedAnswer<HomeCensus> census;
    private final ReusedAnswer<GetHomesResponse> last;

    /**
     * @param own empty if this process has no replication layer
     * @param views the newest; the survey may be asked only when there is one
     * @param channels gives the channel to the process of a node at an address
     */
    public HomeSurvey(
            Optional<HomeReports> own,
            Supplier<Optional<ClusterView>> views,
            BiFunction<NodeId, String, Channel> channels,
            Clock clock) {
        this.own = own;
        this.views = views;
        this.channels = channels;
        this.census = new ReusedAnswer<>(
                clock,
                () -> own.map(HomeReports::census)
                        .orElseGet(() -> CompletableFuture.completedFuture(HomeCensus.EMPTY)));
        this.last = new ReusedAnswer<>(clock, this::survey);
    }

    /** A member that does not answer, or lacks the rpc, does not fail the survey. */
    public CompletionStage<GetHomesResponse> answer(GetHomesRequest request) {
        ClusterView view = views.get().orElseThrow();
        if (view.agreement().isEmpty()) {
            return CompletableFuture.completedFuture(GetHomesResponse.getDefaultInstance());
        }
        return request.getLocal()
                ? local(view, request.getOnlyChanges()).thenApply(region -> response(List.of(region)))
                : last.within(reuseNanos(view));
    }

    /**
     * Whether this node is the one home of its region. While no command has chosen a home, that of the layout counts.
     */
    public CompletionStage<Boolean> isHome() {
        ClusterView view = views.get().orElse(null);
        if (view == null
                || view.agreement()
                        .filter(agreed ->
                                agreed.homeOrder(regionOf(view, view.self())).contains(view.self()))
                        .isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        return census.within(reuseNanos(view))
                .thenApply(found -> found.homes().isEmpty()
                        ? found.unknown() == 0 && view.homes().contains(view.self())
                        : found.homes().containsValue(view.self()));
    }

    private static long reuseNanos(ClusterView view) {
        return Math.max(LEAST_REUSE_NANOS, view.members().size() * REUSE_NANOS_PER_MEMBER);
    }

    private static String regionOf(ClusterView view, NodeId node) {
        return view.agreement()
                .filter(agreed -> agreed.numberOf(node).isPresent())
                .map(agreed -> agreed.regionOf(node))
                .orElse("");
    }

    private CompletionStage<RegionHomes> local(ClusterView view, boolean onlyChanges) {
        CompletionStage<HomeCensus> counted =
                onlyChanges ? CompletableFuture.completedFuture(HomeCensus.EMPTY) : census.within(reuseNanos(view));
        return counted.thenApply(found -> HomeMessages.encode(found).toBuilder()
                .setRegion(regionOf(view, view.self()))
                .addAllChanges(HomeMessages.encode(own.map(HomeReports::history).orElse(HomeHistory.EMPTY)))
                .build());
    }

    private CompletionStage<GetHomesResponse> survey() {
        ClusterView view = views.get().orElseThrow();
        Agreement agreed = view.agreement().orElseThrow();
        return all(agreed.state().members().stream()
                        .map(member -> agreed.regionOf(member.node()))
                        .distinct()
                        .sorted()
                        .map(region ->
                                surveyRegion(view, region, agreed.layout().partitions())))
                .thenApply(HomeSurvey::response);
    }

    private CompletionStage<RegionHomes> surveyRegion(ClusterView view, String region, int partitions) {
        Stream<NodeId> others = view.members().stream()
                .filter(member ->
                        member.isLive() && member.addresses().replication().isPresent())
                .sorted(Comparator.comparing(member -> member.health() != Health.ALIVE))
                .map(Member::node);
        List<NodeId> asked = Stream.concat(own.map(_ -> view.self()).stream(), others)
                .distinct()
                .filter(node -> regionOf(view, node).equals(region))
                .toList();
        return all(asked.stream().map(node -> ask(view, node, !node.equals(asked.getFirst()))))
                .thenApply(answers -> merged(region, answers, partitions));
    }

    /** @param answers only the first has the homes */
    private static RegionHomes merged(String region, List<RegionHomes> answers, int partitions) {
        RegionHomes first = answers.isEmpty() ? RegionHomes.getDefaultInstance() : answers.getFirst();
        int served = first.getHomesList().stream()
                .mapToInt(NodeHome::getPartitionsCount)
                .sum();
        HomeHistory history = HomeHistory.of(answers.stream()
                .flatMap(answer -> answer.getChangesList().stream())
                .map(HomeMessages::decode)
                .toList());
        return first.toBuilder()
                .setRegion(region)
                .setPartitionsUnknown(partitions - served - first.getPartitionsVacant())
                .clearChanges()
                .addAllChanges(HomeMessages.encode(history))
                .build();
    }

    private CompletionStage<RegionHomes> ask(ClusterView view, NodeId node, boolean onlyChanges) {
        if (own.isPresent() && node.equals(view.self())) {
            return local(view, onlyChanges);
        }
        String address =
                view.member(node).orElseThrow().addresses().replication().orElseThrow();
        return new UnaryReply<GetHomesResponse, RegionHomes>(
                        response -> response.getRegionsCount() == 0
                                ? RegionHomes.getDefaultInstance()
                                : response.getRegions(0),
                        _ -> RegionHomes.getDefaultInstance())
                .send(
                        NodeServiceGrpc.newStub(channels.apply(node, address)),
                        PEER_TIMEOUT_NANOS,
                        NodeServiceGrpc.NodeServiceStub::getHomes,
                        GetHomesRequest.newBuilder()
                                .setLocal(true)
                                .setOnlyChanges(onlyChanges)
                                .build());
    }

    private static CompletionStage<List<RegionHomes>> all(Stream<CompletionStage<RegionHomes>> stages) {
        List<CompletableFuture<RegionHomes>> answers =
                stages.map(CompletionStage::toCompletableFuture).toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(_ -> answers.stream().map(CompletableFuture::join).toList());
    }

    private static GetHomesResponse response(List<RegionHomes> regions) {
        return GetHomesResponse.newBuilder().addAllRegions(regions).build();
    }
}
