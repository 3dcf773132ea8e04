package io.dotkv.replication.coordinate;

import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Renewal;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.route.AckTracker;
import io.dotkv.replication.route.Candidates;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.route.TokenCodec;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.StampedWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One put, delete or update. It gets a delta from one replica, and leaves it to a {@link DeltaSpread} to send the delta
 * to the others.
 *
 * <p>The first replica that takes the mutation assigns the dot. After a refusal, which means that nothing was left
 * behind, the next replica is asked. After an unknown outcome none is, since one write might then get two dots.
 *
 * <p>A dot that is assigned after the answer is still sent to the others, so that a write that is somewhere becomes a
 * write that is everywhere.
 *
 * <p>Each event returns the effects to carry out, in order. One thread at a time.
 */
final class WriteCoordination {

    private final Operation.Write write;
    private final Candidates candidates;
    private final PartitionId partition;
    private final TokenCodec tokens;
    private long reachable;
    private long eligible = ~0L;
    private int coordinator;
    private @Nullable StampedWrite assignment;
    private boolean answered;

    WriteCoordination(Operation.Write write, Candidates candidates, PartitionId partition, TokenCodec tokens) {
        this.write = write;
        this.candidates = candidates;
        this.partition = partition;
        this.tokens = tokens;
        this.reachable = candidates.reachable();
    }

    /** The request has come in. */
    List<WriteEffect> start() {
        if (answered) {
            // Given up before it could begin.
            return List.of();
        }
        if (!candidates.writes().isReachedBy(~0L)) {
            return notApplied(FailureMessages.levelImpossible(subject(), candidates, candidates.writes()));
        }
        long coordinators = reachable & candidates.readers() & eligible;
        return coordinators == 0 || !candidates.writes().isReachedBy(candidates.withFallbacks(reachable))
                ? notApplied(FailureMessages.tooFew(subject(), candidates, candidates.writes(), reachable))
                : askToCoordinate(Long.numberOfTrailingZeros(coordinators));
    }

    /** The coordinating replica has assigned a dot. */
    List<WriteEffect> assigned(StampedWrite made) {
        assignment = made;
        return List.of(new WriteEffect.Spread(made, coordinator, reachable));
    }

    /** The coordinating replica has finished with the mutation, and has told no dot. */
    List<WriteEffect> ended(Outcome<Confirmation> outcome) {
        return switch (outcome) {
            case Outcome.Refused<Confirmation>(Refusal refusal)
            when refusal.cause() == Refusal.Cause.MAY_LACK_EXPIRY ->
                answered ? List.of() : List.of(new WriteEffect.CatchUpExpiry(coordinator));
            case Outcome.Refused<Confirmation>(Refusal refusal) -> coordinatorRefused(refusal);
            case Outcome.Unknown<Confirmation>(String reason) ->
                unknown(FailureMessages.unknown(
                        subject(),
                        candidates,
                        noAcks(),
                        write.requestId(),
                        candidates.nodes().get(coordinator) + ": " + reason));
            case Outcome.Done<Confirmation> done ->
                throw new IllegalStateException("a mutation is durable without a dot, at placement " + done.value());
        };
    }

    /** A {@link WriteEffect.CatchUpExpiry} has ended. */
    List<WriteEffect> expiryCaughtUp(boolean mayGoOn) {
        if (answered) {
            return List.of();
        }
        return mayGoOn
                ? askToCoordinate(coordinator)
                : notApplied(
                        new Failure(
                                Failure.Reason.TOO_FEW_REPLICAS,
                                subject()
                                        + " was not done: too few replicas have answered whether its collection has expired. Retry."));
    }

    /** The delta has reached its level, or has failed to. */
    List<WriteEffect> spread(Result<Copies> result) {
        StampedWrite made = Objects.requireNonNull(assignment);
        boolean isUpdate = write.mutation() instanceof Mutation.Typed;
        return answer(result.map(copies -> new AppliedWrite(
                isUpdate ? ContextToken.NONE : contextOf(made),
                made.replaced(),
                copies.replicas(),
                Optional.of(made.delta().events().getFirst()),
                copies.fallbacks())));
    }

    /** The deadline has passed, or the caller has given the write up, before its delta was sent. */
    List<WriteEffect> expired() {
        return unknown(FailureMessages.unknownAtDeadline(subject(), candidates, noAcks(), write.requestId()));
    }

    /** Begins with only these replicas as possible coordinators. */
    List<WriteEffect> startAt(long replicas) {
        eligible = replicas;
        return start();
    }

    /** The write cannot begin. */
    List<WriteEffect> fail(Failure failure) {
        return notApplied(failure);
    }

    private List<WriteEffect> coordinatorRefused(Refusal refusal) {
        boolean elsewhere = mayBeTriedElsewhere(refusal.reason());
        if (elsewhere && refusal.reason() == Refusal.Reason.UNREACHABLE) {
            reachable &= ~(1L << coordinator);
        }
        if (answered) {
            return List.of();
        }
        if (elsewhere && !candidates.writes().isReachedBy(candidates.withFallbacks(reachable))) {
            return notApplied(FailureMessages.tooFew(subject(), candidates, candidates.writes(), reachable));
        }
        long next = reachable & candidates.readers() & eligible & -(2L << coordinator);
        return elsewhere && next != 0
                ? askToCoordinate(Long.numberOfTrailingZeros(next))
                : notApplied(
                        FailureMessages.refused(subject(), candidates.nodes().get(coordinator), refusal));
    }

    /** Whether the refusal is about the replica and not about the request. */
    private static boolean mayBeTriedElsewhere(Refusal.Reason reason) {
        return switch (reason) {
            case RETIRED,
                    NOT_A_REPLICA,
                    NOT_A_FALLBACK,
                    NO_ACTOR,
                    NOT_VOTING,
                    OVERLOADED,
                    DAMAGED,
                    ENGINE_FAILED,
                    WRONG_IDENTITY,
                    STOPPING,
                    UNREACHABLE,
                    NOT_UNDERSTOOD -> true;
            case STALE_PLACEMENT,
                    EXPIRED,
                    CONTEXT_FROM_NOWHERE,
                    TOO_MANY_SIBLINGS,
                    CHANGE_IMPOSSIBLE,
                    CONDITION_FAILED -> false;
        };
    }

    private List<WriteEffect> askToCoordinate(int replica) {
        coordinator = replica;
        return List.of(new WriteEffect.Mutate(replica));
    }

    /** Each leaf that is left out makes a context longer. One that would be refused covers only the write itself. */
    private ContextToken contextOf(StampedWrite made) {
        List<Leaf> leaves = made.delta().leaves();
        ContextToken token = tokens.context(partition, shownTo(made), leaves);
        return TokenCodec.isTooLong(token)
                ? tokens.context(partition, DotSet.of(made.delta().events()), Leaf.newestTime(leaves))
                : token;
    }

    /**
     * What the client is told that it covers. The delta of an earlier try is the whole row of today, and any other
     * may carry leaves of others. These are left out, since the client has not seen them, and the next put with
     * this context must not replace them.
     */
    private static DotSet shownTo(StampedWrite made) {
        Delta delta = made.delta();
        List<Dot> own = made.repeated() ? delta.events().subList(0, 1) : delta.events();
        List<Dot> others = new ArrayList<>(0);
        for (Leaf leaf : delta.leaves()) {
            Renewal renewal = leaf.renewal();
            if (!own.contains(leaf.dot()) && (renewal == null || !own.contains(renewal.dot()))) {
                others.add(leaf.dot());
            }
        }
        return others.isEmpty() ? delta.context() : delta.context().sparing(DotSet.of(others));
    }

    private AckTracker noAcks() {
        return new AckTracker(candidates.writes());
    }

    private List<WriteEffect> unknown(Failure failure) {
        return answer(new Result.Unknown<>(withoutProgress(failure)));
    }

    private List<WriteEffect> notApplied(Failure failure) {
        return answer(new Result.NotApplied<>(withoutProgress(failure)));
    }

    private Failure withoutProgress(Failure failure) {
        return failure.with(new Failure.Progress(candidates.required(), List.of(), Optional.empty()));
    }

    private List<WriteEffect> answer(Result<AppliedWrite> result) {
        boolean isFirst = !answered;
        answered = true;
        return isFirst ? List.of(new WriteEffect.Answer(result)) : List.of();
    }

    private String subject() {
        return FailureMessages.subject(write);
    }
}
