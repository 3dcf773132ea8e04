package io.dotkv.replication.home;

import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.state.LayoutChange;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verb;
import io.dotkv.commands.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.StorageClocks;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * One attempt of this node to become the home. It drains the storage of the present home, waits until the own storage
 * has all events of that one, and then proposes the next layout. So no command of the new home misses one of the old.
 *
 * <p>Commands wait meanwhile. If a step fails or takes too long, the drain ends with its lease.
 */
final class HomeMove {

    private static final Key NO_KEY = Key.of("home");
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
     * Takes the home over from the replica that runs the commands now. The answer is whether that was agreed.
     *
     * @param isStillRight is asked when the register has shown a majority. That can be at the end of a cut, when the
     *     reason for the move is gone
     */
    CompletionStage<Boolean> takeFrom(ReplicaClient present, BooleanSupplier isStillRight) {
        return ifSo(
                agree(new StateChange.Nothing()).thenApply(isAgreed -> isAgreed && isStillRight.getAsBoolean()),
                () -> present.isOwn() ? propose() : handOver(present));
    }

    /** False with regions: the register then spans them, and commands would wait for another region during a drain. */
    boolean isLocal() {
        return !topology.hasRegions();
    }

    private CompletionStage<Boolean> handOver(ReplicaClient present) {
        long beganNanos = ports.clock().monotonicNanos();
        long untilNanos = beganNanos + PREPARE_NANOS;
        CompletionStage<Boolean> ready =
                ifSo(until(untilNanos, () -> drain(present)), () -> catchUp(present, untilNanos));
        CompletableFuture<Boolean> moved = ifSo(ready, this::propose).toCompletableFuture();
        renewLater(present, moved, beganNanos + LONGEST_DRAIN_NANOS);
        return moved;
    }

    private CompletionStage<Boolean> drain(ReplicaClient present) {
        return ask(present, Verbs.DRAIN).thenApply(reply -> reply.orElse(0) == 1);
    }

    /** Renews the drain until the move has failed, or the old home knows the next layout and refuses the renewal. */
    private void renewLater(ReplicaClient present, CompletableFuture<Boolean> moved, long untilNanos) {
        ports.scheduler()
                .schedule(
                        () -> {
                            if (moved.getNow(true) && ports.clock().monotonicNanos() - untilNanos < 0) {
                                var _ = ask(present, Verbs.DRAIN).thenAccept(reply -> {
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

    /** Tells the present home the load of this node. The answer is the highest load among the other members. */
    CompletionStage<OptionalLong> report(ReplicaClient present, long load) {
        return ask(present, Verbs.REPORT_LOAD, number(topology.layout().numberOf(own.node())), number(load));
    }

    private static Bytes number(long value) {
        return Bytes.utf8(Long.toString(value));
    }

    private CompletionStage<OptionalLong> ask(ReplicaClient replica, Verb verb, Bytes... arguments) {
        CompletableFuture<OptionalLong> answer = new CompletableFuture<>();
        replica.execute(
                new Requests.Execute(
                        topology.placement(),
                        List.of(Command.of(verb, NO_KEY, arguments)),
                        new CommandId(1, 1),
                        0,
                        0,
                        new Requests.Execute.Mode(Requests.Execute.Retries.NONE, false, false),
                        ports.clock().monotonicNanos() + CALL_NANOS),
                outcome -> answer.complete(
                        outcome instanceof Outcome.Done<List<Execution>>(List<Execution> executions)
                                        && executions.getFirst().reply() instanceof Reply.Int(long value)
                                ? OptionalLong.of(value)
                                : OptionalLong.empty()));
        return answer;
    }

    /** Asks again and again, until the answer is true or the time has passed. */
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
