package io.dotkv.replication.strict;

import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.trace.Span;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.coordinate.HeldRequest;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.coordinate.Timers;
import io.dotkv.replication.route.Candidates;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.replication.strict.paxos.Chosen;
import io.dotkv.replication.strict.paxos.PaxosAttempt;
import io.dotkv.replication.strict.paxos.ProposerRoute;
import io.dotkv.replication.strict.paxos.StrictCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.engine.Room;
import io.dotkv.storage.api.strict.PartitionBallot;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.api.strict.PaxosReply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The shell of the {@link PaxosAttempt}s of one transaction. It begins another until the deadline, each under the
 * newest layout. The receipt in the group makes all of them one transaction.
 *
 * <p>Answers come on any thread. Decisions are made under the lock, effects are carried out outside of it.
 */
public final class PendingTransaction extends Timers.Alarm {
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final StrictCall call;
    private final PartitionId partition;
    private final ProposerRoute route;
    private final RequestPorts port;
    private final long heldUntilNanos;
    private final CompletableFuture<Result<Chosen>> result = new CompletableFuture<>();
    private final List<NodeId> avoided = new ArrayList<>();
    private final List<NodeId> full = new ArrayList<>();
    private final Span parent = Span.current();
    private final Span span = parent.child("coordinate transaction");
    private @Nullable Running running;
    private int attempts;
    private int timeouts;
    private long heldBytes;
    private String trouble = "no answer";
    private boolean isOver;

    /** The calls to a proposer that are not known to have proposed nothing. */
    private int proposals;

    private record Running(PaxosAttempt attempt, long layout, List<ReplicaClient> replicas, long sinceNanos) {}

    public PendingTransaction(StrictCall call, PartitionId partition, ProposerRoute route, RequestPorts port) {
        this.call = call;
        this.partition = partition;
        this.route = route;
        this.port = port;
        span.set("dotkv.partition", partition.number());
        long nowNanos = port.clock().monotonicNanos();
        this.heldUntilNanos = nowNanos + Math.min(HeldRequest.LONGEST_NANOS, (call.deadlineNanos() - nowNanos) / 2);
    }

    /** Starts a transaction that was admitted. If the stage is cancelled, no further attempt begins. */
    public CompletionStage<Result<Chosen>> start() {
        lookIn(call.transaction().isRead() ? port.settings().timing().hedgeNanos() : LOOK_NANOS);
        var _ = result.whenComplete((answer, cancelled) -> {
            span.end();
            synchronized (this) {
                isOver = true;
                port.timers().stop(this);
                port.admission().shrink(heldBytes);
            }
            port.admission().leave(call.transaction().sizeBytes());
            port.admission().done();
        });
        attempt();
        return result;
    }

    private synchronized void lookIn(long nanos) {
        long nowNanos = port.clock().monotonicNanos();
        if (!isOver) {
            port.timers().set(this, nowNanos + Math.min(nanos, call.deadlineNanos() - nowNanos));
        }
    }

    private void attempt() {
        Topology topology = Objects.requireNonNull(port.topology().get());
        ReplicaClient[] replicas = topology.preferred(partition);
        Candidates candidates = topology.candidates(partition, replicas, Consistency.QUORUM);
        PartitionBallot highest = route.ballot();
        int proposer = proposer(topology).map(candidates.nodes()::indexOf).orElse(-1);
        long nowNanos = port.clock().monotonicNanos();
        if (proposer >= 0
                && candidates.isReachable(proposer)
                && candidates.writes().isReachedBy(candidates.reachable())) {
            PaxosAttempt attempt = new PaxosAttempt(
                    call,
                    candidates,
                    new PaxosAttempt.Start(
                            proposer,
                            highest,
                            topology.agreement().state().version(),
                            topology.layout().placementOf(partition).version()));
            Running next = new Running(attempt, topology.placement(), Arrays.asList(replicas), nowNanos);
            decide(next, () -> {
                running = next;
                return attempt.start();
            });
        } else if (nowNanos - heldUntilNanos < 0 || mayBeApplied()) {
            retry(new PaxosAttempt.Retry("too few replicas can be reached", Optional.empty()));
        } else {
            fail(FailureMessages.noMajority(call.subject(), candidates));
        }
    }

    private synchronized Optional<NodeId> proposer(Topology topology) {
        return route.proposer(topology, partition, avoided::contains)
                .or(() -> {
                    avoided.retainAll(full);
                    return route.proposer(topology, partition, avoided::contains);
                })
                .or(() -> route.proposer(topology, partition, node -> false));
    }

    @Override
    protected void ring() {
        long nowNanos = port.clock().monotonicNanos();
        Running now;
        String last;
        synchronized (this) {
            now = running;
            last = trouble;
        }
        if (nowNanos - call.deadlineNanos() >= 0) {
            fail(new Failure(
                    Failure.Reason.DEADLINE,
                    call.subject() + " reached no majority before its deadline (" + last + ")."));
            return;
        }
        lookIn(LOOK_NANOS);
        if (now != null) {
            decide(now, () -> {
                boolean isLate = nowNanos - now.sinceNanos >= PATIENCE_NANOS << timeouts;
                timeouts += isLate ? 1 : 0;
                return isLate ? now.attempt.timedOut() : now.attempt.slow();
            });
        }
    }

    private void decide(Running of, Supplier<List<PaxosAttempt.Effect>> decision) {
        List<PaxosAttempt.Effect> effects;
        synchronized (this) {
            effects = isOver ? List.of() : decision.get();
            for (PaxosAttempt.Effect effect : effects) {
                proposals += effect instanceof PaxosAttempt.Ask ask && ask.step() instanceof PaxosCall.Propose ? 1 : 0;
            }
        }
        try (var _ = span.enter()) {
            carryOut(of, effects);
        }
    }

    private void carryOut(Running of, List<PaxosAttempt.Effect> effects) {
        for (PaxosAttempt.Effect effect : effects) {
            switch (effect) {
                case PaxosAttempt.Ask ask ->
                    of.replicas
                            .get(ask.replica())
                            .paxos(
                                    new PaxosCall(
                                            of.layout, call.row(), ask.ballot(), ask.step(), call.deadlineNanos()),
                                    outcome -> answered(of, ask, outcome));
                case PaxosAttempt.Succeed(Chosen chosen) -> answer(new Result.Done<>(chosen));
                case PaxosAttempt.Refuse(Failure failure) -> fail(failure);
                case PaxosAttempt.Retry retry -> retry(retry);
                case PaxosAttempt.NoRoom(NodeId proposer, Failure failure) -> {
                    if (mayOtherHaveRoom(proposer)) {
                        retry(new PaxosAttempt.Retry(proposer + ": " + Room.FULL, Optional.of(proposer)));
                    } else {
                        fail(failure);
                    }
                }
            }
        }
    }

    private synchronized boolean mayOtherHaveRoom(NodeId proposer) {
        full.add(proposer);
        return route.proposer(Objects.requireNonNull(port.topology().get()), partition, full::contains)
                .isPresent();
    }

    private void answered(Running of, PaxosAttempt.Ask ask, Outcome<PaxosReply> outcome) {
        if (outcome instanceof Outcome.Done<PaxosReply>(PaxosReply reply)) {
            route.saw(reply.ballot());
        } else if (ask.step() instanceof PaxosCall.Accept) {
            port.unconfirmed(of.replicas.get(ask.replica()));
        }
        boolean mayHaveProposed = outcome instanceof Outcome.Unknown
                || outcome instanceof Outcome.Done<PaxosReply>(PaxosReply.Proposed _);
        decide(of, () -> {
            proposals -= ask.step() instanceof PaxosCall.Propose && !mayHaveProposed ? 1 : 0;
            return hasRoomFor(outcome)
                    ? of.attempt.answered(ask, outcome)
                    : List.of(new PaxosAttempt.Refuse(
                            FailureMessages.overloaded(call.subject(), "too many bytes of requests")));
        });
    }

    /** Whether an attempt may hold the rows of a majority that are as large as this one, and a decoded copy. */
    private boolean hasRoomFor(Outcome<PaxosReply> outcome) {
        Row row = outcome instanceof Outcome.Done<PaxosReply>(PaxosReply reply) ? reply.row() : Row.EMPTY;
        long more = Math.max(0, 3 * Leaf.sizeBytes(row.leaves()) - heldBytes);
        if (more > 0
                && !port.admission().grow(more, heldBytes + call.transaction().sizeBytes())) {
            return false;
        }
        heldBytes += more;
        return true;
    }

    private synchronized void retry(PaxosAttempt.Retry retry) {
        running = null;
        trouble = retry.trouble();
        retry.avoided().ifPresent(avoided::add);
        if (!isOver) {
            port.timers().run(this::attempt, route.backoffNanos(attempts++));
        }
    }

    private synchronized boolean mayBeApplied() {
        return proposals > 0 && !call.transaction().isRead();
    }

    private void fail(Failure failure) {
        synchronized (this) {
            isOver = true;
        }
        boolean isUnknown = mayBeApplied();
        answer(
                isUnknown
                        ? new Result.Unknown<>(new Failure(
                                failure.reason(),
                                failure.message()
                                        + " It may have been applied, or may still be. Retry with the same request id.",
                                failure.detail()))
                        : new Result.NotApplied<>(failure));
    }

    private void answer(Result<Chosen> answer) {
        span.end();
        try (var _ = parent.enter()) {
            result.complete(answer);
        }
    }
}
