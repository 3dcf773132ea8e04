package io.dotkv.telemetry.activity;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.proto.node.v1.ActivitySources;
import io.dotkv.proto.node.v1.ActivityState;
import io.dotkv.proto.node.v1.GetActivityRequest;
import io.dotkv.proto.node.v1.GetActivityResponse;
import io.dotkv.proto.node.v1.NodeActivity;
import io.dotkv.proto.node.v1.NodeServiceGrpc;
import io.dotkv.wire.UnaryReply;
import io.grpc.Channel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Asks the processes of all members for their <i>activity</i>: the requests that they have coordinated, and the data
 * that they store. It merges the answers, and estimates from them which writes each member lacks, and how far it has
 * copied the partitions that move to it. It adds the advice on partitioning.
 *
 * <p>All callers share the result of one survey for a while, so more callers cause no more calls. That time grows with
 * the number of members, so a larger cluster causes no more calls per second either. Never blocks. Any thread.
 */
public final class ActivitySurvey {
    private static final long PEER_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long LEAST_REUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long REUSE_NANOS_PER_MEMBER = TimeUnit.MILLISECONDS.toNanos(20);

    private final OwnActivity own;
    private final Supplier<Optional<ClusterView>> views;
    private final BiFunction<NodeId, String, Channel> channels;
    private final ReusedAnswer<GetActivityResponse> last;

    /**
     * @param views gives the newest view of the cluster; empty if this process knows no cluster layer
     * @param channels gives the channel to the process of a node at an address
     */
    public ActivitySurvey(
            OwnActivity own,
            Supplier<Optional<ClusterView>> views,
            BiFunction<NodeId, String, Channel> channels,
            Clock clock) {
        this.own = own;
        this.views = views;
        this.channels = channels;
        this.last = new ReusedAnswer<>(clock, this::survey);
    }

    /** A member that is down or does not answer is marked as such in the response, and does not fail the survey. */
    public CompletionStage<GetActivityResponse> answer(GetActivityRequest request) {
        if (request.getLocal()) {
            return own.get(request.getWithSizes()).thenApply(self -> response(List.of(self)));
        }
        int members = views.get().map(view -> view.members().size()).orElse(0);
        return last.within(Math.max(LEAST_REUSE_NANOS, members * REUSE_NANOS_PER_MEMBER));
    }

    private CompletionStage<GetActivityResponse> survey() {
        ClusterView view = views.get().orElse(null);
        if (view == null) {
            return own.get(false).thenApply(self -> response(List.of(withoutSources(self))));
        }
        List<Placement> placements =
                view.agreement().map(agreed -> placementsOf(agreed.layout())).orElse(List.of());
        GetActivityRequest question = GetActivityRequest.newBuilder()
                .setLocal(true)
                .setWithSizes(placements.stream().anyMatch(each -> each.phase() == Placement.Phase.JOINING))
                .build();
        SortedMap<NodeId, CompletableFuture<NodeActivity>> answers = new TreeMap<>();
        namesIn(view)
                .forEach(node -> answers.put(node, ask(node, view, question).toCompletableFuture()));
        return CompletableFuture.allOf(answers.values().toArray(CompletableFuture[]::new))
                .thenApply(_ -> {
                    List<NodeActivity> nodes = answers.values().stream()
                            .map(CompletableFuture::join)
                            .toList();
                    return view.agreement()
                            .map(agreed -> {
                                AdviceFindings findings = new AdviceFindings(nodes, PartitionShape.of(agreed));
                                return summary(estimated(nodes, view, agreed, placements)).toBuilder()
                                        .addAllAdvice(findings.all())
                                        .addAllAdvice(findings.ofStrictDatabase(agreed.settings()))
                                        .build();
                            })
                            .orElseGet(() -> summary(nodes));
                });
    }

    private static List<Placement> placementsOf(Layout layout) {
        return IntStream.range(0, layout.partitions())
                .mapToObj(number -> layout.placementOf(new PartitionId(number)))
                .toList();
    }

    /**
     * The nodes to report on. The agreed state adds members that have been dead for so long that the view lacks them.
     * This node is added if it coordinates requests, because a coordinator need not be a member.
     */
    private SortedSet<NodeId> namesIn(ClusterView view) {
        SortedSet<NodeId> names = new TreeSet<>(own.hasRequests() ? List.of(own.node()) : List.of());
        view.members().forEach(member -> names.add(member.node()));
        view.agreement().ifPresent(agreed -> agreed.state().members().forEach(member -> names.add(member.node())));
        return names;
    }

    /** Asks both the replication layer and the storage of a member, because they can be two processes. */
    private CompletionStage<NodeActivity> ask(NodeId node, ClusterView view, GetActivityRequest question) {
        boolean isSelf = node.equals(own.node());
        Optional<Member> member = view.member(node).filter(Member::isLive);
        Stream<CompletionStage<NodeActivity>> others = member.stream()
                .map(Member::addresses)
                .flatMap(at -> Stream.concat(
                        at.replication().filter(_ -> !(isSelf && own.hasRequests())).stream(),
                        at.storage().filter(_ -> !(isSelf && own.hasStorage())).stream()))
                .distinct()
                .map(address -> ask(node, address, question));
        // A live member that runs neither of these layers has nothing to report, and counts as having answered.
        ActivityState unasked =
                member.isPresent() ? ActivityState.ACTIVITY_STATE_ANSWERED : ActivityState.ACTIVITY_STATE_DOWN;
        return Stream.concat(others, isSelf ? Stream.of(own.get(question.getWithSizes())) : Stream.empty())
                .reduce((one, other) -> one.thenCombine(other, ActivitySurvey::both))
                .orElseGet(() -> CompletableFuture.completedFuture(marked(node, unasked)));
    }

    private CompletionStage<NodeActivity> ask(NodeId node, String address, GetActivityRequest question) {
        return new UnaryReply<GetActivityResponse, NodeActivity>(
                        response -> response.getNodes(0).toBuilder()
                                .setNode(node.name())
                                .build(),
                        _ -> marked(node, ActivityState.ACTIVITY_STATE_SILENT))
                .send(
                        NodeServiceGrpc.newStub(channels.apply(node, address)),
                        PEER_TIMEOUT_NANOS,
                        NodeServiceGrpc.NodeServiceStub::getActivity,
                        question);
    }

    /** Merges the answers of a member's two processes. The member counts as having answered only if both have. */
    private static NodeActivity both(NodeActivity one, NodeActivity other) {
        NodeActivity.Builder both = one.toBuilder();
        if (other.hasRequests()) {
            both.setRequests(other.getRequests());
        }
        if (other.hasData()) {
            both.setData(other.getData()).setSources(other.getSources());
        }
        return both.setState(
                        one.getState() == ActivityState.ACTIVITY_STATE_ANSWERED ? other.getState() : one.getState())
                .build();
    }

    private static List<NodeActivity> estimated(
            List<NodeActivity> nodes, ClusterView view, Agreement agreement, List<Placement> placements) {
        Map<Integer, ActivitySources> storages = new HashMap<>();
        nodes.stream()
                .filter(NodeActivity::hasSources)
                .forEach(node -> agreement
                        .numberOf(new NodeId(node.getNode()))
                        .ifPresent(number -> storages.put(number, node.getSources())));
        LagEstimate lags = new LagEstimate(placements, storages);
        CopyEstimate copies = new CopyEstimate(placements, storages);
        return nodes.stream()
                .map(node -> {
                    NodeId name = new NodeId(node.getNode());
                    boolean isUp = view.member(name).filter(Member::isLive).isPresent();
                    NodeActivity.Builder whole = node.toBuilder();
                    agreement.numberOf(name).ifPresent(number -> {
                        lags.of(number, isUp).ifPresent(whole::setLag);
                        copies.of(number).ifPresent(whole::setCopy);
                    });
                    return whole.build();
                })
                .toList();
    }

    private static NodeActivity marked(NodeId node, ActivityState state) {
        return NodeActivity.newBuilder().setNode(node.name()).setState(state).build();
    }

    private static NodeActivity withoutSources(NodeActivity node) {
        return node.toBuilder().clearSources().build();
    }

    private static GetActivityResponse summary(List<NodeActivity> nodes) {
        return response(nodes.stream().map(ActivitySurvey::withoutSources).toList());
    }

    private static GetActivityResponse response(List<NodeActivity> nodes) {
        return GetActivityResponse.newBuilder()
                .addAllNodes(nodes)
                .addAllLatencyBoundsMicros(RequestTally.BOUNDS_MICROS)
                .build();
    }
}
