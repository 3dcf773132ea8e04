package io.dotkv.replication.coordinate;

import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.coordinate.EarlierAttempt.NotFound;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.TokenCodec;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Ranking;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StampedWrite;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The shell of one {@link WriteCoordination}. */
public final class PendingWrite extends RunningCoordination<WriteEffect> implements MutationListener {
    private final Operation.Write write;
    private final TokenCodec.Decoded decoded;
    private final Topology topology;
    private final WriteTargets targets;
    private final List<ReplicaClient> replicas;
    private final WriteCoordination coordination;
    private final CompletableFuture<Result<AppliedWrite>> result = new CompletableFuture<>();
    private volatile @Nullable PendingSpread spread;
    private volatile Mutation<DotSet> mutation;
    private volatile Ranking ranking;
    private volatile int coordinator;
    /** The replica that was sent the expiry of the key's large collections; negative for none. */
    private volatile int knowsExpiry = -1;

    private volatile boolean givenUp;
    private volatile @Nullable NodeId onlyCoordinator;

    /** @param mutation that of the write, with the dots of its context */
    public PendingWrite(Operation.Write write, Mutation<DotSet> mutation, Topology topology, RequestPorts port) {
        this(write, new TokenCodec.Decoded(mutation, Optional.empty(), Optional.empty()), topology, port);
    }

    public PendingWrite(Operation.Write write, TokenCodec.Decoded decoded, Topology topology, RequestPorts port) {
        super("coordinate write", port);
        this.write = write;
        this.decoded = decoded;
        this.mutation = decoded.mutation();
        this.ranking = decoded.readTime().isEmpty() ? Ranking.BY_REPLACED : new Ranking(decoded.readTime(), false);
        this.topology = topology;
        this.targets = WriteTargets.of(topology, write.key(), write.level(), write.isSloppy());
        this.replicas = targets.replicas();
        this.coordination = new WriteCoordination(write, targets.candidates(), targets.partition(), topology.tokens());
        span.set("dotkv.partition", targets.partition().number());
    }

    /** The stage may be cancelled, by a caller that has given the write up: what is not begun then never will be. */
    public CompletionStage<Result<AppliedWrite>> start() {
        return mutation.dependsOnState() || decoded.shown().isPresent() ? startAfterRead() : start(coordination::start);
    }

    private CompletionStage<Result<AppliedWrite>> start(Supplier<List<WriteEffect>> first) {
        port.timers().set(this, write.deadlineNanos());
        var _ = result.whenComplete((answer, failure) -> {
            if (result.isCancelled()) {
                givenUp = true;
                ring();
            }
        });
        decide(first);
        return result;
    }

    @Override
    public void assigned(StampedWrite assignment) {
        decide(() -> coordination.assigned(assignment));
    }

    @Override
    public void ended(Outcome<Confirmation> outcome) {
        topology.saw(outcome);
        replicas.get(coordinator).mutated();
        PendingSpread sending = spread;
        if (sending == null) {
            decide(() -> coordination.ended(outcome));
        } else {
            sending.applied(coordinator, outcome);
        }
        closed();
    }

    @Override
    public boolean isGivenUp() {
        return givenUp;
    }

    @Override
    protected void ring() {
        PendingSpread sending = spread;
        if (sending == null) {
            decide(coordination::expired);
        } else {
            sending.giveUp();
        }
    }

    @Override
    protected void carryOut(WriteEffect effect) {
        switch (effect) {
            case WriteEffect.Mutate(int replica) -> mutate(replica);
            case WriteEffect.CatchUpExpiry(int replica) -> catchUpExpiry(replica);
            case WriteEffect.Spread(StampedWrite made, int origin, long reachable) -> spread(made, origin, reachable);
            case WriteEffect.Answer(Result<AppliedWrite> answer) -> answer(answer);
        }
    }

    private void spread(StampedWrite made, int origin, long reachable) {
        SpreadRequest request = new SpreadRequest(
                made,
                write.level(),
                write.requestId(),
                write.deadlineNanos(),
                write.isSloppy() ? SpreadRequest.OnFailure.USE_FALLBACKS : SpreadRequest.OnFailure.REPORT,
                () -> FailureMessages.subject(write));
        PendingSpread sending =
                new PendingSpread(request, targets, this, copies -> decide(() -> coordination.spread(copies)));
        sending.opened(); // The call to the origin.
        spread = sending;
        sending.start(origin, reachable);
    }

    private void mutate(int replica) {
        coordinator = replica;
        replicas.get(replica)
                .mutate(
                        new Requests.Mutate(
                                topology.placement(),
                                write.key(),
                                mutation,
                                write.requestId(),
                                write.deadlineNanos(),
                                topology.isLocal(write.level()),
                                ranking,
                                replica != knowsExpiry),
                        this);
    }

    private void catchUpExpiry(int replica) {
        var _ = ExpiryCatchUp.of(
                        write.key(),
                        write.level(),
                        write.isSloppy(),
                        write.deadlineNanos(),
                        replicas.get(replica),
                        topology,
                        port)
                .thenAccept(mayGoOn -> {
                    knowsExpiry = replica;
                    decide(() -> coordination.expiryCaughtUp(mayGoOn));
                    closed();
                });
    }

    /** Begins a write that has no dot again, under a newer layout. */
    private CompletionStage<Result<AppliedWrite>> beginAgain(Topology newer) {
        PendingWrite again = new PendingWrite(write, decoded, newer, port);
        again.ranking = ranking;
        if (write.isRetry()) {
            // Its question for earlier attempts may have failed because the layout was old.
            return again.startAfterCatchUp();
        }
        NodeId only = onlyCoordinator;
        return only != null ? again.startAt(only) : again.start();
    }

    /** Begins a write that only the replica of this node may coordinate. */
    public CompletionStage<Result<AppliedWrite>> startAt(NodeId node) {
        onlyCoordinator = node;
        long eligible = IntStream.range(0, replicas.size())
                .filter(index -> replicas.get(index).node().equals(node))
                .mapToLong(index -> 1L << index)
                .sum();
        return start(() -> coordination.startAt(eligible));
    }

    /** The replica that is asked to coordinate. */
    public ReplicaClient coordinator() {
        for (ReplicaClient replica : replicas) {
            if (replica.isReachable()) {
                return replica;
            }
        }
        return replicas.get(0);
    }

    /** Begins after a {@link KeyCatchUp} of the replica that is asked to coordinate. */
    public CompletionStage<Result<AppliedWrite>> startAfterCatchUp() {
        var _ = KeyCatchUp.of(write, coordinator(), topology, port)
                .thenAccept(port.timers()
                        .<EarlierAttempt>until(write.deadlineNanos(), NotFound.UNANSWERED, this::caughtUp));
        return result;
    }

    private void caughtUp(EarlierAttempt earlier) {
        if (earlier instanceof EarlierAttempt.At(NodeId node)) {
            var _ = startAt(node);
        } else if (write.isRetry() && earlier == NotFound.UNANSWERED) {
            var _ = start(
                    () -> coordination.fail(
                            new Failure(
                                    Failure.Reason.TOO_FEW_REPLICAS,
                                    FailureMessages.subject(write)
                                            + " was not done again: too few replicas have answered whether they have an earlier attempt. Retry.")));
        } else {
            if (write.isRetry()
                    && earlier == NotFound.BY_QUORUM
                    && mutation.context().isEmpty()) {
                ranking = Ranking.ASKED;
            }
            var _ = start();
        }
    }

    /**
     * Begins a write that needs the state of its key. It reads the key at the level of the write, and sends the
     * result to a replica that has answered. Only that one may coordinate.
     */
    private CompletionStage<Result<AppliedWrite>> startAfterRead() {
        if (!port.admission().enter(0)) {
            return startUnread(FailureMessages.overloaded(FailureMessages.subject(write), "too many requests"));
        }
        Consistency level = write.isSloppy() && !mutation.dependsOnState() ? Consistency.ONE : write.level();
        Operation.Read read = new Operation.Read(write.key(), level, write.deadlineNanos());
        var _ = new PendingRead(read, DotSet.EMPTY, topology, port)
                .start(Function.identity())
                .thenAccept(answer -> {
                    switch (answer) {
                        case Result.Done<JoinedRow>(JoinedRow joined) -> startWith(joined);
                        case Result.Failed<JoinedRow> failed -> {
                            var _ = startUnread(failed.failure());
                        }
                    }
                });
        return result;
    }

    private void startWith(JoinedRow read) {
        int first = IntStream.range(0, replicas.size())
                .filter(index -> read.answeredBy().contains(replicas.get(index).node()))
                .findFirst()
                .orElse(0);
        mutation = decoded.within(read.row().context());
        Delta state = ReadCoordination.repair(write.key(), read.row());
        Consumer<Outcome<Confirmation>> taker = port.timers()
                .until(write.deadlineNanos(), Outcome.unknown("its replica has not answered in time"), outcome -> {
                    topology.saw(outcome);
                    var _ = outcome instanceof Outcome.Done<Confirmation>
                            ? start(() -> coordination.startAt(1L << first))
                            : startUnread(new Failure(
                                    Failure.Reason.REFUSED_BY_REPLICAS,
                                    FailureMessages.subject(write) + " was not done: " + outcome.trouble()
                                            + ". Retry."));
                });
        replicas.get(first).apply(new Requests.Apply(topology.placement(), state, "", write.deadlineNanos()), taker);
    }

    /** No replica has got the state of the key. A write without a condition can do without it. */
    private CompletionStage<Result<AppliedWrite>> startUnread(Failure why) {
        if (mutation.dependsOnState()) {
            return start(() -> coordination.fail(why));
        }
        mutation = decoded.within(DotSet.EMPTY);
        return start(coordination::start);
    }

    private Result<AppliedWrite> explained(Result<AppliedWrite> failed) {
        return write.isSloppy()
                        && !mutation.dependsOnState()
                        && failed instanceof Result.NotApplied<AppliedWrite>(Failure failure)
                        && failure.reason() == Failure.Reason.TOO_FEW_REPLICAS
                ? new Result.NotApplied<>(
                        FailureMessages.withoutFallbacks(failure, topology, topology.partitionOf(write.key())))
                : failed;
    }

    private void answer(Result<AppliedWrite> answer) {
        // A second attempt could give the write two dots, or report it as not applied.
        if (spread != null || answer instanceof Result.Unknown) {
            reply(result, answer, write.sizeBytes());
        } else {
            replyFailed(
                    result,
                    topology,
                    new LayoutRetry.Otherwise<>(explained(answer), write.sizeBytes(), write.deadlineNanos()),
                    this::beginAgain);
        }
    }
}
