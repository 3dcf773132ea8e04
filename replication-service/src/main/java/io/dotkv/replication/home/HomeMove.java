package io.dotkv.replication.home;

import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.state.LayoutChange;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.StorageClocks;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.Outcome;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * One attempt of this node to become the home that the layout prefers. Commands in epochs go on meanwhile, and the
 * handover of the epochs moves them afterwards.
 *
 * <p>Commands at {@code ONE} follow the layout alone. So the node drains them at the present home, waits until its own
 * storage has all events of that home, and then proposes the next layout. A drain lasts only for a short time, unless
 * this node renews it. So if a step fails or takes too long, the old home takes these commands again.
 */
final class HomeMove {

    private static final long CALL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long RENEW_NANOS = TimeUnit.MILLISECONDS.toNanos(150);
    private static final long PREPARE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long LONGEST_DRAIN_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Cluster cluster;
    private final ReplicationPorts ports;
    private final Topology topology;
    private final ReplicaClient own;

    HomeMove(Cluster cluster, ReplicationPorts ports, Topology topology, ReplicaClient own) {
        this.cluster = cluster;
        this.ports = ports;
        this.topology = topology;
        this.own = own;
    }

    /**
     * Takes the home over from the replica that runs the commands now. The answer is whether the cluster has agreed to
     * the move.
     *
     * @param isStillRight whether the move is still wanted. This is checked once a majority of the cluster register has
     *     answered. If the network is split, that answer may come only after the network has healed, when the reason
     *     for the move is gone
     */
    CompletionStage<Boolean> takeFrom(ReplicaClient present, BooleanSupplier isStillRight) {
        return ifSo(
                agree(new StateChange.Nothing()).thenApply(isAgreed -> isAgreed && isStillRight.getAsBoolean()),
                () -> present.isOwn() ? propose() : handOver(present));
    }

    /**
     * Whether the cluster register can agree without another region. Only then may the home move because of load. With
     * regions, the acceptors are in several of them. A drain lasts until they have agreed on the move, so all commands
     * would wait for a round trip to another region.
     */
    boolean isLocal() {
        return !topology.hasRegions();
    }

    private CompletionStage<Boolean> handOver(ReplicaClient present) {
        long beganNanos = ports.clock().monotonicNanos();
        long untilNanos = beganNanos + PREPARE_NANOS;
        CompletionStage<Boolean> ready = ifSo(
                until(untilNanos, () -> drain(present).thenApply(isDrained -> isDrained.orElse(false))),
                () -> catchUp(present, untilNanos));
        CompletableFuture<Boolean> moved = ifSo(ready, this::propose).toCompletableFuture();
        renewLater(present, moved, beganNanos + LONGEST_DRAIN_NANOS);
        return moved;
    }

    private CompletionStage<Optional<Boolean>> drain(ReplicaClient present) {
        return ask(present, new HomeCall.Drain(topology.placement(), deadlineNanos()));
    }

    /** Renews the drain until the move has failed, or the old home knows the next layout and refuses the renewal. */
    private void renewLater(ReplicaClient present, CompletableFuture<Boolean> moved, long untilNanos) {
        ports.scheduler()
                .schedule(
                        () -> {
                            if (moved.getNow(true) && ports.clock().monotonicNanos() - untilNanos < 0) {
                                var _ = drain(present).thenAccept(reply -> {
                                    if (reply.isPresent() || !moved.isDone()) {
                                        renewLater(present, moved, untilNanos);
                                    }
                                });
                            }
                        },
                        RENEW_NANOS);
    }

    private CompletionStage<Boolean> catchUp(ReplicaClient present, long untilNanos) {
        return StorageClocks.of(present)
                .thenCompose(wanted -> wanted.isEmpty()
                        ? CompletableFuture.completedFuture(false)
                        : until(untilNanos, () -> StorageClocks.hasAll(own, wanted.get())));
    }

    private CompletionStage<Boolean> propose() {
        return agree(
                new LayoutChange.SetHome(topology.placement(), topology.layout().numberOf(own.node())));
    }

    private CompletionStage<Boolean> agree(StateChange change) {
        return cluster.agreeOn(topology.agreement().clusterId(), change).handle((_, failure) -> failure == null);
    }

    /**
     * Tells the present home the <i>load</i> of this node: how many commands it has lately received from its clients.
     * The answer is the highest load among the other members; empty if the call has failed.
     */
    CompletionStage<Optional<Long>> report(ReplicaClient present, long load) {
        return ask(
                present,
                new HomeCall.ReportLoad(
                        topology.placement(), topology.layout().numberOf(own.node()), load, deadlineNanos()));
    }

    /** Empty if the call has failed. */
    private static <R> CompletionStage<Optional<R>> ask(ReplicaClient replica, HomeCall<R> call) {
        CompletableFuture<Optional<R>> answer = new CompletableFuture<>();
        replica.callHome(
                call,
                outcome -> answer.complete(
                        outcome instanceof Outcome.Done<R>(R value) ? Optional.of(value) : Optional.empty()));
        return answer;
    }

    private long deadlineNanos() {
        return ports.clock().monotonicNanos() + CALL_NANOS;
    }

    private CompletionStage<Boolean> until(long untilNanos, Supplier<CompletionStage<Boolean>> condition) {
        return condition.get().thenCompose(holds -> {
            if (holds || ports.clock().monotonicNanos() - untilNanos >= 0) {
                return CompletableFuture.completedFuture(holds);
            }
            CompletableFuture<Boolean> paused = new CompletableFuture<>();
            ports.scheduler().schedule(() -> paused.complete(true), AGAIN_NANOS);
            return paused.thenCompose(_ -> until(untilNanos, condition));
        });
    }

    private static CompletionStage<Boolean> ifSo(
            CompletionStage<Boolean> step, Supplier<CompletionStage<Boolean>> next) {
        return step.thenCompose(isDone -> isDone ? next.get() : CompletableFuture.completedFuture(false));
    }
}
