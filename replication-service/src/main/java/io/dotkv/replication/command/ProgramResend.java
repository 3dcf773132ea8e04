package io.dotkv.replication.command;

import com.google.common.collect.Iterables;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.CommittedProgram;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Sends the writes of atomic programs that this node's storage has committed, but that their coordinators have not
 * brought to a second replica. That happens after a restart, a cut, or the end of a coordinator. The storage makes
 * reads, writes and pulls of the changed rows wait until a second replica has them.
 *
 * <p>The rows of a program are released without a second replica in two cases: no other node holds all its
 * partitions, so that none can take the program's writes in one call, or a replica refuses the writes for good. Pulls
 * then spread the writes partition by partition.
 *
 * <p>One thread calls {@link #tick}. Answers come on any thread.
 */
public final class ProgramResend {
    private static final long CALL_NANOS = TimeUnit.SECONDS.toNanos(2);

    /**
     * The further time of a call for each MiB of its writes. A replica applies the writes even if the deadline passes
     * meanwhile. If each call ended before its answer, the replicas would apply a large program again and again, and
     * its keys would never be released.
     */
    private static final long MIB_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Clock clock;
    private final AtomicBoolean isRunning = new AtomicBoolean();

    public ProgramResend(Clock clock) {
        this.clock = clock;
    }

    /** Called several times a second. */
    public void tick(Topology topology) {
        ReplicaClient own = topology.all().getFirst();
        if (!own.isOwn() || !isRunning.compareAndSet(false, true)) {
            return;
        }
        own.callHome(new HomeCall.ListUnreplicated(topology.placement(), deadlineNanos()), outcome -> {
            List<CompletableFuture<Boolean>> sent = new ArrayList<>(0);
            if (outcome instanceof Outcome.Done<List<CommittedProgram>>(List<CommittedProgram> programs)) {
                programs.forEach(program -> sent.add(send(program, own, topology)));
            }
            var _ = CompletableFuture.allOf(sent.toArray(CompletableFuture<?>[]::new))
                    .whenComplete((_, _) -> isRunning.set(false));
        });
    }

    private CompletableFuture<Boolean> send(CommittedProgram program, ReplicaClient own, Topology topology) {
        List<ReplicaClient> others = topology.sharedOrder(program.writes().keys(), Consistency.DEFAULT).stream()
                .filter(replica -> !replica.isOwn())
                .toList();
        return mayRelease(program, others, topology).thenApply(isReleased -> {
            if (isReleased) {
                own.callHome(new HomeCall.Replicated(topology.placement(), program.id(), deadlineNanos()), _ -> {});
            }
            return isReleased;
        });
    }

    private CompletableFuture<Boolean> mayRelease(
            CommittedProgram program, List<ReplicaClient> others, Topology topology) {
        if (program.isOutdatedBy(topology.layout().ruleState())) {
            return CompletableFuture.completedFuture(true);
        }
        PackedWrites writes = program.writes();
        Requests.ApplyAll call = new Requests.ApplyAll(
                topology.placement(), writes, deadlineNanos() + MIB_NANOS * (writes.weightBytes() >> 20));
        CompletableFuture<Boolean> mayRelease = new CompletableFuture<>();
        CompletionStage<Boolean> isHopeless = CompletableFuture.completedFuture(others.isEmpty());
        for (ReplicaClient other : Iterables.filter(others, ReplicaClient::responds)) {
            CompletableFuture<Outcome<Confirmation>> answer = new CompletableFuture<>();
            other.applyAll(call, outcome -> {
                if (outcome instanceof Outcome.Done) {
                    mayRelease.complete(true);
                }
                answer.complete(outcome);
            });
            isHopeless = isHopeless.thenCombine(answer, (before, outcome) -> before || isRetired(outcome));
        }
        var _ = isHopeless.thenAccept(mayRelease::complete);
        return mayRelease;
    }

    /** Whether the replica has refused for good: it takes the leaves of a retired actor only by a pull. */
    private static boolean isRetired(Outcome<Confirmation> outcome) {
        return outcome instanceof Outcome.Refused<Confirmation>(Refusal refusal)
                && refusal.reason() == Refusal.Reason.RETIRED;
    }

    private long deadlineNanos() {
        return clock.monotonicNanos() + CALL_NANOS;
    }
}
