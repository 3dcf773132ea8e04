package io.dotkv.replication.move;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.state.RetirementChange;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.route.GatheredAnswers;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StorageCall;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retires actors in the background. A retirement has three <i>steps</i>, each a change of the cluster register. It is
 * opened when all replicas have the same dots of the actors. It is committed when all have promised to accept no
 * further dots of them, or else aborted. Last, the floor is raised when all replicas have retired the actors.
 *
 * <p>{@link RetirementDecision} decides the steps, and this class makes the calls. It asks all replicas for their
 * clocks, and proposes the step that follows from the clocks. While no step follows, it asks less and less often.
 *
 * <p>Before the first and the last step of a retirement, this class also asks the fallbacks, which may keep writes that
 * no replica has: as hints, or in partitions that they have yet to hand over. A retirement would lose such writes: if a
 * partition that waits for its handoff has an event of a retired actor that the replicas never got, its storage deletes
 * the whole partition.
 *
 * <p>Used only on the scheduler of the replication layer.
 */
public final class RetirementWork {
    private static final Logger LOG = LoggerFactory.getLogger(RetirementWork.class);
    private static final long FIRST_PAUSE_NANOS = 1_000_000_000;
    private static final long LONGEST_PAUSE_NANOS = 30_000_000_000L;
    private static final long GIVE_UP_NANOS = 20_000_000_000L;

    private final Cluster cluster;
    private final ReplicationPorts surroundings;
    private @Nullable ClusterView view;
    private @Nullable Topology topology;
    private boolean isAsking;
    private long askedNanos;
    private long pauseNanos = FIRST_PAUSE_NANOS;
    private long nextNanos;

    public RetirementWork(Cluster cluster, ReplicationPorts surroundings) {
        this.cluster = cluster;
        this.surroundings = surroundings;
    }

    public void viewed(ClusterView newer, Topology newerTopology) {
        view = newer;
        topology = newerTopology;
        pauseNanos = FIRST_PAUSE_NANOS;
        nextNanos = Math.min(nextNanos, nowNanos() + pauseNanos);
    }

    /**
     * Called several times a second.
     *
     * @param isOwnReady whether the actors of earlier boots of this node can be retired
     * @param boot the present boot number of this node's storage; 0 until the cluster register has recorded it
     */
    public void tick(boolean isOwnReady, int boot) {
        long nowNanos = nowNanos();
        if (isAsking && nowNanos - askedNanos > GIVE_UP_NANOS) {
            end(false);
        }
        Topology current = topology;
        if (isAsking || view == null || current == null || nowNanos - nextNanos < 0) {
            return;
        }
        Optional<RetirementDecision.Target> target = RetirementDecision.target(view, isOwnReady, boot);
        List<ReplicaClient> replicas = target.stream()
                .flatMap(found -> found.nodes().stream())
                .map(current::replica)
                .toList();
        if (target.isEmpty() || !replicas.stream().allMatch(ReplicaClient::isReachable)) {
            nextNanos = nowNanos + FIRST_PAUSE_NANOS;
            return;
        }
        isAsking = true;
        askedNanos = nowNanos;
        Set<PartitionId> partitions = target.get().replicas().keySet();
        GatheredAnswers.ask(
                replicas,
                surroundings.scheduler(),
                GatheredAnswers.calling(new Requests.Clocks(partitions)),
                answers -> {
                    // The answers of a round that was given up are ignored.
                    if (isAsking && askedNanos == nowNanos) {
                        answered(target.get(), answers);
                    }
                });
    }

    private void answered(RetirementDecision.Target target, Map<ReplicaClient, Outcome<List<PartitionClock>>> answers) {
        Map<NodeId, List<PartitionClock>> clocks = GatheredAnswers.done(answers);
        Optional<Agreement> agreement = Optional.ofNullable(view).flatMap(ClusterView::agreement);
        if (clocks.size() < answers.size() || agreement.isEmpty()) {
            end(false);
            return;
        }
        long attempt = surroundings.random().nextLong();
        Optional<RetirementChange> change =
                RetirementDecision.next(agreement.get(), target, clocks, attempt == 0 ? 1 : attempt);
        if (change.isEmpty()) {
            end(false);
        } else if (change.get() instanceof RetirementChange.Open open) {
            afterBatches(
                    target,
                    List.copyOf(answers.keySet()),
                    () -> afterFallbacks(
                            target, fenced -> new RetirementChange.Open(open.retirement(), open.layout(), fenced)));
        } else if (change.get() instanceof RetirementChange.RaiseFloor raise) {
            afterFallbacks(target, _ -> raise);
        } else {
            propose(agreement.get(), change.get());
        }
    }

    /**
     * Proposes a step if no fallback keeps a write, and none can still get a write of the actors that are being
     * retired. The fallbacks are first asked for their clocks, to check that none still serves a partition that has
     * moved away from it. Such a fallback would not report that it has yet to hand the partition over. Then each gets
     * {@link Requests.FenceHints}. It answers how many hints and partitions it has yet to deliver. If it keeps no
     * hints, it refuses hints of these actors from then on.
     *
     * @param step makes the step from the version of the agreed state whose fallbacks were asked
     */
    private void afterFallbacks(RetirementDecision.Target target, LongFunction<RetirementChange> step) {
        Topology current = Objects.requireNonNull(topology);
        Agreement agreement = current.agreement();
        Runnable fence = () -> askAll(
                current.keepers(),
                new Requests.FenceHints(target.first()),
                (_, kept) -> kept == 0,
                () -> propose(agreement, step.apply(agreement.state().version())));
        askAll(
                current.keepers(),
                new Requests.Clocks(target.replicas().keySet()),
                (node, clocks) -> clocks.stream()
                        .allMatch(
                                clock -> agreement.membersOf(clock.partition()).contains(node)),
                fence);
    }

    /** Runs {@code next} if no replica holds a batch of the actors, whose events the clocks may not show yet. */
    private void afterBatches(RetirementDecision.Target target, List<ReplicaClient> replicas, Runnable next) {
        Actor first = target.first();
        askAll(
                replicas,
                new BatchCall.ListHeld(nowNanos() + GIVE_UP_NANOS),
                (_, held) -> held.stream()
                        .map(each -> each.header().id().origin())
                        .noneMatch(origin -> origin.node() == first.node() && origin.boot() < first.boot()),
                next);
    }

    /** Runs {@code next} if the answer of each storage passes {@code isGood}, and ends the round otherwise. */
    private <T> void askAll(
            List<ReplicaClient> storages, StorageCall<T> call, BiPredicate<NodeId, T> isGood, Runnable next) {
        long roundNanos = askedNanos;
        GatheredAnswers.ask(storages, surroundings.scheduler(), GatheredAnswers.calling(call), answers -> {
            if (!isAsking || askedNanos != roundNanos) {
                return;
            }
            Map<NodeId, T> done = GatheredAnswers.done(answers);
            if (done.size() == answers.size()
                    && done.entrySet().stream().allMatch(answer -> isGood.test(answer.getKey(), answer.getValue()))) {
                next.run();
            } else {
                end(false);
            }
        });
    }

    private void propose(Agreement agreement, RetirementChange change) {
        LOG.debug("Step of a retirement: {}.", change);
        var _ = cluster.agreeOn(agreement.clusterId(), change)
                .whenComplete((done, failure) -> surroundings.scheduler().execute(() -> end(failure == null)));
    }

    private void end(boolean isStep) {
        isAsking = false;
        pauseNanos = isStep ? FIRST_PAUSE_NANOS : Math.min(2 * pauseNanos, LONGEST_PAUSE_NANOS);
        nextNanos = nowNanos() + pauseNanos / 2 + surroundings.random().nextInt((int) (pauseNanos / 1000)) * 1000L;
    }

    private long nowNanos() {
        return surroundings.clock().monotonicNanos();
    }
}
