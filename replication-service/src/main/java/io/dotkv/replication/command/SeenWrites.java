package io.dotkv.replication.command;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.dotkv.commands.KeyRequest;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.coordinate.Timers;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.KeyDot;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Waits until a majority has the earlier writes that the commands of one call have seen. Usually the home tells that.
 * The coordinator of such a write can fail, and so can the home. So after a while this class also reads the clocks of
 * the other replicas, and has them pull what they lack. A program holds such pulls back, so it
 * {@linkplain UnconfirmedResend sends the writes} itself. Any thread.
 */
final class SeenWrites extends Timers.Alarm {
    static final String TROUBLE = "it has seen a write that too few replicas have";

    private static final CompletableFuture<Boolean> NONE = CompletableFuture.completedFuture(true);

    /** All waits look at the same moments, so that they share their calls. */
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

    private static final int LOOKS_WITHOUT_HOME = 2;

    private final List<KeyDot> writes;
    private final ReplicaClient home;
    private final TopologyTargets targets;
    private final RequestPorts port;
    private final long deadlineNanos;
    private final boolean isOfProgram;
    private final CompletableFuture<Boolean> areAtMajority = new CompletableFuture<>();

    /** For each write, the other replicas that have it and all earlier events of the home. */
    private final SetMultimap<KeyDot, NodeId> holders = LinkedHashMultimap.create();

    private int looksWithoutHome;
    private CompletableFuture<?> resends = NONE;

    private SeenWrites(
            List<KeyDot> writes,
            ReplicaClient home,
            TopologyTargets targets,
            RequestPorts port,
            RunCommands operation) {
        this.writes = writes;
        this.home = home;
        this.targets = targets;
        this.port = port;
        this.deadlineNanos = operation.deadlineNanos();
        this.isOfProgram = operation.staged() != null;
    }

    /** The writes for which these executions of the first requests have to wait. */
    static List<KeyDot> of(List<? extends KeyRequest> requests, List<Execution> executions) {
        Set<KeyDot> writes = null;
        for (int at = 0; at < executions.size(); at++) {
            Dot dot = executions.get(at).unconfirmed();
            if (dot != null) {
                writes = writes == null ? new LinkedHashSet<>() : writes;
                writes.add(new KeyDot(requests.get(at).key(), dot));
            }
        }
        return writes == null ? List.of() : List.copyOf(writes);
    }

    /** Completes with false at the deadline, or if the home has failed before a majority had the writes. */
    static CompletionStage<Boolean> await(
            List<KeyDot> writes,
            ReplicaClient home,
            TopologyTargets targets,
            RequestPorts port,
            RunCommands operation) {
        if (writes.isEmpty()) {
            return NONE;
        }
        SeenWrites wait = new SeenWrites(writes, home, targets, port, operation);
        wait.lookLater();
        home.callHome(
                new HomeCall.AwaitConfirmed(targets.topology().placement(), writes, wait.deadlineNanos), outcome -> {
                    if (outcome.equals(Outcome.done(true))) {
                        port.timers().stop(wait);
                        wait.areAtMajority.complete(true);
                    } else {
                        wait.askOthers();
                    }
                });
        return wait.areAtMajority;
    }

    private void lookLater() {
        long earliestNanos = port.clock().monotonicNanos() + LOOK_NANOS / 2;
        port.timers().set(this, Math.ceilDiv(earliestNanos, LOOK_NANOS) * LOOK_NANOS);
    }

    @Override
    protected void ring() {
        looksWithoutHome += home.responds() ? 0 : 1;
        if (looksWithoutHome > LOOKS_WITHOUT_HOME || port.clock().monotonicNanos() - deadlineNanos >= 0) {
            areAtMajority.complete(false);
        } else if (!areAtMajority.isDone()) {
            askOthers();
            resend();
            lookLater();
        }
    }

    private void resend() {
        if (isOfProgram && resends.isDone()) {
            resends = CompletableFuture.allOf(writes.stream()
                    .map(write -> new UnconfirmedResend(home, replicasOf(write), targets.topology(), deadlineNanos)
                            .upTo(write))
                    .toArray(CompletableFuture<?>[]::new));
        }
    }

    private List<ReplicaClient> replicasOf(KeyDot write) {
        return targets.topology().ranked(targets.partitionOf(write.key()), targets.level());
    }

    private void askOthers() {
        writes.stream()
                .flatMap(write -> replicasOf(write).stream())
                .distinct()
                .filter(other -> !other.equals(home) && other.responds() && !areAtMajority.isDone())
                .forEach(other -> ReplicaClient.onEnd(other.recentClocks(), outcome -> {
                    if (outcome instanceof Outcome.Done<List<PartitionClock>>(List<PartitionClock> clocks)) {
                        told(other, clocks);
                    }
                }));
    }

    private void told(ReplicaClient other, List<PartitionClock> clocks) {
        if (areAtMajority.isDone()) {
            return;
        } else if (!count(other, clocks)) {
            port.onUnconfirmed().accept(other);
        } else if (areAtMajority.complete(true)) {
            home.callHome(new HomeCall.Confirmed(targets.topology().placement(), writes, true, deadlineNanos), _ -> {});
        }
    }

    /** Returns whether a majority, of which the home is one, has each write now. */
    private synchronized boolean count(ReplicaClient other, List<PartitionClock> clocks) {
        boolean areEnough = true;
        for (KeyDot write : writes) {
            PartitionId partition = targets.partitionOf(write.key());
            if (replicasOf(write).contains(other)
                    && clocks.stream()
                            .anyMatch(each -> each.partition().equals(partition)
                                    && each.clock().base().contains(write.dot()))) {
                holders.put(write, other.node());
            }
            areEnough &= holders.get(write).size() >= replicasOf(write).size() / 2;
        }
        return areEnough;
    }
}
