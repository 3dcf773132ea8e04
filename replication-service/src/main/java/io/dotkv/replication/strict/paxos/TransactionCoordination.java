package io.dotkv.replication.strict.paxos;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.coordinate.HeldRequest;
import io.dotkv.replication.coordinate.RunningCoordination;
import io.dotkv.replication.route.Candidates;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.engine.Room;
import io.dotkv.storage.api.strict.PartitionBallot;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.api.strict.PaxosReply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The {@link PaxosAttempt}s of one transaction. It begins another until the deadline, each under the newest layout, and
 * avoids proposers that have failed. The receipt in the group makes all attempts one transaction.
 *
 * <p>A failed write is <i>not applied</i> only if every proposer that was asked is known to have proposed nothing.
 * There is exactly one {@link Answer}, and no effect after it.
 *
 * <p>One thread at a time.
 */
public final class TransactionCoordination {
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final StrictCall call;
    private final PartitionId partition;
    private final ProposerRoute route;
    private final long heldUntilNanos;
    private final List<NodeId> avoided = new ArrayList<>();
    private final List<NodeId> full = new ArrayList<>();
    private @Nullable Running running;
    private int attempts;
    private int timeouts;
    private String trouble = "no answer";
    private boolean awaitsRoom;
    private boolean isOver;

    /** The calls to a proposer that are not known to have proposed nothing. */
    private int proposals;

    private record Running(PaxosAttempt attempt, Topology topology, List<ReplicaClient> replicas, long sinceNanos) {}

    /** What the shell is to do. */
    public sealed interface Effect {}

    /** Calls a replica, and passes the outcome to {@link #answered}. */
    public record Send(ReplicaClient replica, PaxosCall call, int attempt, PaxosAttempt.Ask ask) implements Effect {}

    /** Calls {@link #attempt} after so long. */
    public record Pause(long nanos) implements Effect {}

    /** Calls {@link #attempt} when so much memory is reserved. */
    public record AwaitRoom(long bytes) implements Effect {}

    /** Ends the request. */
    public record Answer(Result<Chosen> result) implements Effect, RunningCoordination.Reply {}

    public TransactionCoordination(StrictCall call, PartitionId partition, ProposerRoute route, long nowNanos) {
        this.call = call;
        this.partition = partition;
        this.route = route;
        this.heldUntilNanos = nowNanos + Math.min(HeldRequest.LONGEST_NANOS, (call.deadlineNanos() - nowNanos) / 2);
    }

    /** Whether a call belongs to the running attempt. The replies to other calls are not kept. */
    public boolean awaits(Send send) {
        return running != null && send.attempt == attempts;
    }

    /** Begins the first attempt, or the next one after a pause. */
    public List<Effect> attempt(Topology topology, long nowNanos) {
        if (isOver) {
            return List.of();
        }
        awaitsRoom = false;
        ReplicaClient[] replicas = topology.preferred(partition);
        Candidates candidates = topology.candidates(partition, replicas, Consistency.QUORUM);
        PartitionBallot highest = route.ballot();
        int proposer = proposer(topology).map(candidates.nodes()::indexOf).orElse(-1);
        if (proposer < 0
                || !candidates.isReachable(proposer)
                || !candidates.writes().isReachedBy(candidates.reachable())) {
            return List.of(
                    (nowNanos - heldUntilNanos < 0 && topology.awaitsReplicas(Consistency.QUORUM)) || mayBeApplied()
                            ? retry("too few replicas can be reached", Optional.empty())
                            : fail(FailureMessages.noMajority(call.subject(), candidates)));
        }
        PaxosAttempt.Start start = new PaxosAttempt.Start(
                proposer,
                highest,
                topology.agreement().state().version(),
                topology.layout().placementOf(partition).version());
        running = new Running(new PaxosAttempt(call, candidates, start), topology, Arrays.asList(replicas), nowNanos);
        return follow(running, running.attempt.start());
    }

    private Optional<NodeId> proposer(Topology topology) {
        return route.proposer(topology, partition, avoided::contains)
                .or(() -> {
                    avoided.retainAll(full);
                    return route.proposer(topology, partition, avoided::contains);
                })
                .or(() -> route.proposer(topology, partition, node -> false));
    }

    /** A call has ended. That of an earlier attempt still tells a ballot, and whether anything was proposed. */
    public List<Effect> answered(Send send, Outcome<PaxosReply> outcome) {
        note(send, outcome);
        return running == null || send.attempt != attempts
                ? List.of()
                : follow(running, running.attempt.answered(send.ask, outcome));
    }

    /** A call of the running attempt has ended with a reply for which the node lacks so much memory. */
    public List<Effect> lacksRoom(Send send, Outcome<PaxosReply> outcome, long bytes) {
        note(send, outcome);
        running = null;
        attempts++;
        awaitsRoom = true;
        return List.of(new AwaitRoom(bytes));
    }

    private void note(Send send, Outcome<PaxosReply> outcome) {
        if (outcome instanceof Outcome.Done<PaxosReply>(PaxosReply reply)) {
            route.saw(reply.ballot());
        }
        boolean mayHaveProposed = outcome instanceof Outcome.Unknown
                || outcome instanceof Outcome.Done<PaxosReply>(PaxosReply.Proposed _);
        proposals -= send.ask.step() instanceof PaxosCall.Propose && !mayHaveProposed ? 1 : 0;
    }

    /** Time has passed. The patience with an attempt doubles each time that it runs out. */
    public List<Effect> tick(long nowNanos) {
        if (nowNanos - call.deadlineNanos() >= 0) {
            return expired();
        } else if (running == null) {
            return List.of();
        }
        boolean isLate = nowNanos - running.sinceNanos >= PATIENCE_NANOS << timeouts;
        timeouts += isLate ? 1 : 0;
        return follow(running, isLate ? running.attempt.timedOut() : running.attempt.slow());
    }

    /** The client waits no longer. */
    public List<Effect> expired() {
        if (isOver) {
            return List.of();
        } else if (awaitsRoom) {
            return List.of(fail(FailureMessages.overloaded(call.subject(), "too many large replies")));
        }
        return List.of(fail(new Failure(
                Failure.Reason.DEADLINE,
                call.subject() + " reached no majority before its deadline (" + trouble + ").")));
    }

    private List<Effect> follow(Running of, List<PaxosAttempt.Effect> steps) {
        List<Effect> effects = new ArrayList<>(steps.size());
        for (PaxosAttempt.Effect step : steps) {
            effects.add(
                    switch (step) {
                        case PaxosAttempt.Ask ask -> send(of, ask);
                        case PaxosAttempt.Succeed(Chosen chosen) -> end(new Result.Done<>(chosen));
                        case PaxosAttempt.Refuse(Failure failure) -> fail(failure);
                        case PaxosAttempt.Retry retry -> retry(retry.trouble(), retry.avoided());
                        case PaxosAttempt.NoRoom noRoom -> elsewhere(of.topology, noRoom);
                    });
        }
        return effects;
    }

    private Effect send(Running of, PaxosAttempt.Ask ask) {
        proposals += ask.step() instanceof PaxosCall.Propose ? 1 : 0;
        return new Send(
                of.replicas.get(ask.replica()),
                new PaxosCall(of.topology.placement(), call.row(), ask.ballot(), ask.step(), call.deadlineNanos()),
                attempts,
                ask);
    }

    private Effect elsewhere(Topology topology, PaxosAttempt.NoRoom noRoom) {
        full.add(noRoom.proposer());
        return route.proposer(topology, partition, full::contains).isPresent()
                ? retry(noRoom.proposer() + ": " + Room.FULL, Optional.of(noRoom.proposer()))
                : fail(noRoom.failure());
    }

    private Effect retry(String why, Optional<NodeId> avoid) {
        running = null;
        trouble = why;
        avoid.ifPresent(avoided::add);
        return new Pause(route.backoffNanos(attempts++));
    }

    private boolean mayBeApplied() {
        return proposals > 0 && !call.transaction().isRead();
    }

    private Effect fail(Failure failure) {
        if (!mayBeApplied()) {
            return end(new Result.NotApplied<>(failure));
        }
        String advice = " It may have been applied, or may still be. Retry with the same request id.";
        return end(new Result.Unknown<>(new Failure(failure.reason(), failure.message() + advice, failure.detail())));
    }

    private Effect end(Result<Chosen> result) {
        isOver = true;
        running = null;
        return new Answer(result);
    }
}
