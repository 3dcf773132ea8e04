package io.dotkv.replication.local;

import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Member;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.ConvergenceGoal;
import io.dotkv.replication.api.ConvergenceReport;
import io.dotkv.replication.api.CountCopies;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.KeyExplanation;
import io.dotkv.replication.api.PullPrompt;
import io.dotkv.replication.api.RegionLag;
import io.dotkv.replication.api.ReplicationAdmin;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.api.ReplicationStatus;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.converge.PendingConvergence;
import io.dotkv.replication.coordinate.RequestAdmission;
import io.dotkv.replication.explain.PendingExplanation;
import io.dotkv.replication.link.PendingCount;
import io.dotkv.replication.link.RegionLinks;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.route.KeyText;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Answers operators, and has the replicas pull that lack something. Any thread. */
final class LocalReplicationAdmin implements ReplicationAdmin {
    private static final long PROMPT_EVERY_NANOS = 1_000_000_000L;

    /** So many operators are answered at once. */
    private static final int MAX_CALLS = 64;

    /** So many counts of copies run at once. They wait for other regions, and so take no room from requests. */
    private static final int MAX_COUNTS = 1024;

    private final RequestAdmission counts = new RequestAdmission(MAX_COUNTS, Long.MAX_VALUE);
    private final RequestAdmission admission = new RequestAdmission(MAX_CALLS, Long.MAX_VALUE);
    private final ReplicationPorts ports;
    private final PullPrompt prompt;
    private final RegionLinks links;
    private final @Nullable OwnStorage own;
    private volatile @Nullable Topology topology;
    private volatile List<Member> others = List.of();

    LocalReplicationAdmin(ReplicationPorts ports, PullPrompt prompt, @Nullable OwnStorage own, RegionLinks links) {
        this.links = links;
        this.ports = ports;
        this.prompt = prompt;
        this.own = own;
    }

    /** The cluster has changed. */
    void viewed(ClusterView view, @Nullable Topology newer) {
        others = view.members().stream()
                .filter(member -> !member.node().equals(view.self()))
                .toList();
        topology = newer;
    }

    @Override
    public List<ReplicationStatus.PeerStatus> pulls() {
        return own == null ? List.of() : own.peers();
    }

    @Override
    public List<RegionLag> regionLags() {
        return links.lags();
    }

    /** The streams to the storages of other nodes. */
    List<ReplicationStatus.StreamStatus> streams() {
        Topology current = topology;
        return current == null
                ? List.of()
                : current.all().stream()
                        .filter(replica -> !replica.isOwn())
                        .map(replica -> new ReplicationStatus.StreamStatus(
                                replica.node(), replica.isReachable(), replica.unanswered()))
                        .toList();
    }

    @Override
    public CompletionStage<Void> pullNow(boolean isFar) {
        if (own != null) {
            ports.scheduler().execute(() -> own.pullNow(isFar));
        }
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Result<ConvergenceReport>> converge(Optional<ConvergenceGoal> goal) {
        Topology current = topology;
        if (current == null || !admission.enter(0)) {
            return Result.refused(refusal("The convergence of all replicas", current));
        }
        return new PendingConvergence(current, goal.orElse(ConvergenceGoal.EMPTY))
                .start(ports.scheduler())
                .whenComplete((result, failure) -> leave())
                .thenApply(this::pullEverywhereUnlessReached);
    }

    private Result<ConvergenceReport> pullEverywhereUnlessReached(ConvergenceReport report) {
        if (!report.isReached()) {
            var _ = pullNow(false);
            others.forEach(this::prompt);
        }
        return new Result.Done<>(report);
    }

    @Override
    public CompletionStage<Result<KeyExplanation>> explain(Key key) {
        Topology current = topology;
        return current == null || !admission.enter(0)
                ? Result.refused(refusal("The explanation of key " + KeyText.of(key), current))
                : new PendingExplanation(key, current, ports.clock().monotonicNanos())
                        .start(ports.scheduler())
                        .whenComplete((result, failure) -> leave())
                        .thenApply(Result.Done::new);
    }

    @Override
    public CompletionStage<Result<Integer>> count(CountCopies operation) {
        Topology current = topology;
        if (current == null) {
            return Result.refused(FailureMessages.noCluster("The count of copies"));
        } else if (!counts.enter(0)) {
            return Result.refused(FailureMessages.overloaded("The count of copies", "too many counts"));
        }
        return PendingCount.start(operation, current, ports).thenApply(copies -> {
            counts.leave(0);
            counts.done();
            return new Result.Done<>(copies);
        });
    }

    private static Failure refusal(String subject, @Nullable Topology current) {
        return current == null
                ? FailureMessages.noCluster(subject)
                : FailureMessages.overloaded(subject, "too many operator calls");
    }

    private void leave() {
        admission.leave(0);
        admission.done();
    }

    private void prompt(Member member) {
        Topology current = topology;
        prompt.prompt(
                member,
                current != null
                        && current.find(member.node())
                                .filter(ReplicaClient::isFar)
                                .isPresent());
    }

    /** The replica has not confirmed a write, and is to fetch it soon. */
    void unconfirmed(ReplicaClient replica) {
        if (replica.isOwn()) {
            if (own != null) {
                ports.scheduler().execute(own::hint);
            }
        } else if (replica.isFar()) {
            links.unconfirmed(replica);
        } else if (replica.isReachable() && replica.mayPrompt(ports.clock().monotonicNanos(), PROMPT_EVERY_NANOS)) {
            // Who cannot be reached pulls when it returns.
            others.stream()
                    .filter(member -> member.node().equals(replica.node()))
                    .forEach(this::prompt);
        }
    }
}
