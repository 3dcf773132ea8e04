package io.dotkv.telemetry.activity;

import com.google.common.base.Throwables;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.Member;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.proto.node.v1.GetHealthRequest;
import io.dotkv.proto.node.v1.GetHealthResponse;
import io.dotkv.proto.node.v1.MemberVotes;
import io.dotkv.proto.storage.v1.DescribeResponse;
import io.dotkv.replication.api.RegionLag;
import java.net.ConnectException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Asks the storages of all live members which of their replicas vote, and has the health of the cluster judged. All
 * callers share one survey for a time that grows with the members, so the calls in a second are bounded. Nothing is
 * asked while nobody wants the result. Never blocks. Any thread.
 */
public final class HealthSurvey {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long LEAST_REUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long REUSE_NANOS_PER_MEMBER = TimeUnit.MILLISECONDS.toNanos(20);

    /** Longer, because the metrics of all members are collected all day. */
    private static final long METRICS_REUSE_NANOS_PER_MEMBER = TimeUnit.MILLISECONDS.toNanos(200);

    private final Supplier<Optional<ClusterView>> views;
    private final Supplier<List<RegionLag>> links;
    private final Storages storages;
    private final Executor judging;
    private final ReusedAnswer<GetHealthResponse> last;

    /** The storages of the members, that of this process among them. */
    public interface Storages {
        /** Fails as a gRPC call does. */
        CompletionStage<DescribeResponse> describe(NodeId node, String address, long timeoutNanos);
    }

    /**
     * @param views the newest; empty if this process knows no cluster layer
     * @param links none if this process has no replication layer
     * @param judging runs work whose time grows with the partitions
     */
    public HealthSurvey(
            Supplier<Optional<ClusterView>> views,
            Supplier<List<RegionLag>> links,
            Storages storages,
            Executor judging,
            Clock clock) {
        this.views = views;
        this.links = links;
        this.storages = storages;
        this.judging = judging;
        this.last = new ReusedAnswer<>(clock, this::survey);
    }

    /** Whether this process knows the members. Only then can it be asked. */
    public boolean knowsMembers() {
        return views.get().isPresent();
    }

    /** Members that fail are part of the answer. */
    public CompletionStage<GetHealthResponse> answer(GetHealthRequest request) {
        return within(REUSE_NANOS_PER_MEMBER)
                .thenApply(health -> request.getWithMembers()
                        ? health
                        : health.toBuilder().clearMembers().build());
    }

    /** The same answer, which can be older in a large cluster. */
    public CompletionStage<GetHealthResponse> forMetrics() {
        return within(METRICS_REUSE_NANOS_PER_MEMBER);
    }

    private CompletionStage<GetHealthResponse> within(long nanosPerMember) {
        int members = views.get().orElseThrow().members().size();
        return last.within(Math.max(LEAST_REUSE_NANOS, members * nanosPerMember));
    }

    private CompletionStage<GetHealthResponse> survey() {
        ClusterView view = views.get().orElseThrow();
        List<CompletableFuture<MemberVotes>> answers = view.agreement().stream()
                .flatMap(agreed -> agreed.nodes().stream()
                        .map(node -> view.member(node)
                                .filter(member ->
                                        member.isLive() && agreed.numberOf(node).isPresent())
                                .map(this::ask)
                                .orElseGet(() -> CompletableFuture.completedFuture(marked(node, false)))))
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApplyAsync(
                        _ -> HealthAnswer.of(
                                view,
                                answers.stream().map(CompletableFuture::join).toList(),
                                links.get()),
                        judging);
    }

    /** A storage that is only slow counts as up while its member answers probes. Its votes are then unknown. */
    private CompletableFuture<MemberVotes> ask(Member member) {
        NodeId node = member.node();
        boolean isAlive = member.health() == Health.ALIVE;
        return member.addresses()
                .storage()
                .map(address -> storages.describe(node, address, TIMEOUT_NANOS)
                        .thenApply(storage -> votesOf(node, storage))
                        .exceptionally(failure -> marked(node, isAlive && !isRefused(failure)))
                        .toCompletableFuture()
                        .completeOnTimeout(marked(node, isAlive), TIMEOUT_NANOS, TimeUnit.NANOSECONDS))
                .orElseGet(() -> CompletableFuture.completedFuture(marked(node, isAlive)));
    }

    private static boolean isRefused(Throwable failure) {
        return Throwables.getCausalChain(failure).stream().anyMatch(ConnectException.class::isInstance);
    }

    private static MemberVotes marked(NodeId node, boolean isUp) {
        return MemberVotes.newBuilder().setNode(node.name()).setUp(isUp).build();
    }

    private static MemberVotes votesOf(NodeId node, DescribeResponse storage) {
        return marked(node, true).toBuilder()
                .setPartitions(storage.getPartitions())
                .setPartitionsNotVoting(storage.getPartitionsNotVoting())
                .addAllWithoutVote(storage.getWithoutVoteList())
                .addAllWithoutLocalVote(storage.getWithoutLocalVoteList())
                .setHasUnreadableFiles(storage.getHealth().getIsRebuiltAtStart())
                .build();
    }
}
