package io.dotkv.replication.coordinate;

import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Renewal;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.route.AckTracker;
import io.dotkv.replication.route.AckTracker.State;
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
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One put, delete or update, from the client's request until its last replica has answered.
 *
 * <p>One replica, the first that takes it, assigns the dot; the delta then goes to all others that are reachable while
 * the first makes it durable; the client is answered when as many as the level asks for have made it durable. After a
 * refusal, which means that nothing was left behind, the next replica is asked to assign; after an unknown outcome
 * never, since then two dots might be assigned for one write.
 *
 * <p>The answer does not end it: a dot that is assigned late is still carried to the others, so that a write that is
 * somewhere becomes a write that is everywhere.
 *
 * <p>A replica may confirm the write, lose its disk, and catch up from others before the write reaches them. These tell
 * so by their {@linkplain Confirmation#fence fence}, and then all are asked once more.
 *
 * <p>Each event returns the effects to carry out, in order. One thread at a time.
 */
final class WriteCoordination {
    /** In the place of a coordinator that is not waited for. */
    private static final int NONE = -1;

    private final Operation.Write write;
    private final Candidates candidates;
    private final PartitionId partition;
    private final TokenCodec tokens;
    private final AckTracker acks;
    private long reachable;
    private long keptFor;
    private long eligible = ~0L;
    private int coordinator;
    private @Nullable StampedWrite assignment;
    private boolean answered;

    /** The highest fence of the confirmations, or the version that was known before any was asked for. */
    private long fence;

    /** Whether a replica that has confirmed the write may have lost it and caught up since. */
    private boolean isDoubtful;

    private boolean isAskedAgain;

    /** @param version of the agreed state, which was known before the write began */
    WriteCoordination(
            Operation.Write write, Candidates candidates, PartitionId partition, TokenCodec tokens, long version) {
        this.fence = version;
        this.write = write;
        this.candidates = candidates;
        this.partition = partition;
        this.tokens = tokens;
        this.acks = new AckTracker(candidates.writes());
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

    /**
     * The write was begun under an older layout, and has its dot. It is carried to those that have not confirmed it.
     */
    List<WriteEffect> goOn(StampedWrite made, List<NodeId> confirmed) {
        coordinator = NONE;
        for (int replica = 0; replica < candidates.count(); replica++) {
            if (confirmed.contains(candidates.nodes().get(replica))) {
                acks.done(replica);
            }
        }
        List<WriteEffect> effects = assigned(made);
        return isReached() ? joined(effects, reached()) : effects;
    }

    /** The write is durable at one replica, which has confirmed it with this fence. */
    List<WriteEffect> executed(StampedWrite made, NodeId node, long told) {
        note(told);
        return goOn(made, List.of(node));
    }

    /** Begins the round that follows an {@link WriteEffect.AskAgain}. */
    List<WriteEffect> askAgain(WriteEffect.AskAgain doubted) {
        fence = Math.max(fence, doubted.fence());
        isAskedAgain = true;
        return goOn(doubted.write(), List.of());
    }

    /** The confirmations of an earlier coordination are to count. So does what that one knew when it asked for them. */
    void inherit(WriteCoordination earlier) {
        fence = earlier.fence;
        isDoubtful = earlier.isDoubtful;
    }

    private static List<WriteEffect> joined(List<WriteEffect> some, List<WriteEffect> others) {
        some.addAll(others);
        return some;
    }

    /** The dot that the write has got, with its change; null while it has none. */
    @Nullable
    StampedWrite assignment() {
        return assignment;
    }

    /** The coordinating replica has assigned a dot. */
    List<WriteEffect> assigned(StampedWrite made) {
        assignment = made;
        List<WriteEffect> effects = new ArrayList<>(candidates.count());
        for (int replica = 0; replica < candidates.count(); replica++) {
            if (replica == coordinator || acks.isDone(replica)) {
                continue;
            }
            if ((reachable >>> replica & 1) != 0) {
                effects.add(new WriteEffect.Apply(replica, made.delta()));
            } else if (candidates.fallbacks().containsKey(replica)
                    && made.delta().parts().isEmpty()) {
                effects.add(new WriteEffect.Keep(replica, ownPartOf(made)));
            } else {
                acks.failed(replica);
                effects.add(new WriteEffect.Unconfirmed(replica));
            }
        }
        judge("the others cannot be reached", effects);
        return effects;
    }

    /** The coordinating replica has finished with the mutation. */
    List<WriteEffect> ended(Outcome<Confirmation> outcome) {
        if (assignment != null) {
            return settled(coordinator, outcome);
        }
        return switch (outcome) {
            case Outcome.Refused<Confirmation>(Refusal refusal) -> coordinatorRefused(refusal);
            case Outcome.Unknown<Confirmation>(String reason) -> {
                acks.failed(coordinator);
                yield unknown(candidates.nodes().get(coordinator) + ": " + reason);
            }
            case Outcome.Done<Confirmation> done ->
                throw new IllegalStateException("a mutation is durable without a dot, at placement " + done.value());
        };
    }

    /** A replica has finished with the delta. */
    List<WriteEffect> applied(int replica, Outcome<Confirmation> outcome) {
        return settled(replica, outcome);
    }

    /**
     * The delta with nothing but what the write has made. That of an earlier try is the whole row of today, and a
     * replica would refuse it later if actors of the others were retired. Data types and renewals stay whole: their
     * context also covers what the other leaves replaced.
     */
    private static Delta ownPartOf(StampedWrite made) {
        Delta delta = made.delta();
        if (!made.repeated()
                || delta.leaves().stream().anyMatch(leaf -> !leaf.path().isEmpty() || leaf.renewal() != null)) {
            return delta;
        }
        List<Leaf> own = delta.leaves().stream()
                .filter(leaf -> delta.events().contains(leaf.dot()))
                .toList();
        List<Dot> others = delta.leaves().stream()
                .map(Leaf::dot)
                .filter(dot -> !delta.events().contains(dot))
                .toList();
        return new Delta(delta.key(), own, delta.context().sparing(DotSet.of(others)), delta.events(), delta.history());
    }

    /** The fallback of a replica has finished with the delta. */
    List<WriteEffect> kept(int replica, Outcome<Long> outcome) {
        keptFor |= outcome instanceof Outcome.Done<Long> ? 1L << replica : 0;
        return settled(replica, outcome);
    }

    /** Whether the level is reached, and not by fallbacks alone. */
    private boolean isReached() {
        return acks.state() == State.SATISFIED && (keptFor == 0 || !storedBy().isEmpty());
    }

    /** The replicas that have it, without those for which others keep it. */
    private List<NodeId> storedBy() {
        return candidates.which(replica -> acks.isDone(replica) && (keptFor >>> replica & 1) == 0);
    }

    /** The deadline has passed, or the caller has given the write up. */
    List<WriteEffect> expired() {
        if (answered) {
            return List.of();
        }
        return unknown(FailureMessages.unknownAtDeadline(subject(), candidates, acks, write.requestId()));
    }

    /** Begins with only these replicas as possible coordinators. */
    List<WriteEffect> startAt(long replicas) {
        eligible = replicas;
        return start();
    }

    /** The write cannot begin. */
    List<WriteEffect> fail(Failure failure) {
        return answered ? List.of() : notApplied(failure);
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

    private List<WriteEffect> settled(int replica, Outcome<?> outcome) {
        return switch (outcome) {
            case Outcome.Done<?> done -> {
                if (done.value() instanceof Confirmation confirmation) {
                    note(confirmation.fence());
                }
                acks.done(replica);
                yield isReached() && !answered ? reached() : List.of();
            }
            case Outcome.Refused<?>(Refusal refusal) -> unconfirmed(replica, refusal.detail());
            case Outcome.Unknown<?>(String reason) -> unconfirmed(replica, reason);
        };
    }

    private void note(long told) {
        if (told == Confirmation.UNKNOWN_FENCE) {
            isDoubtful |= !isAskedAgain;
        } else if (told > fence) {
            fence = told;
            isDoubtful = true;
        }
    }

    /** Reads are not sure to see a write that one replica or a fallback has acknowledged, so it is not doubted. */
    private List<WriteEffect> reached() {
        if (!isDoubtful || keptFor != 0 || candidates.required() == 1) {
            return applied();
        }
        answered = true;
        return List.of(new WriteEffect.AskAgain(Objects.requireNonNull(assignment), fence));
    }

    private List<WriteEffect> unconfirmed(int replica, String reason) {
        acks.failed(replica);
        List<WriteEffect> effects = new ArrayList<>(2);
        effects.add(new WriteEffect.Unconfirmed(replica));
        judge(candidates.nodes().get(replica) + ": " + reason, effects);
        return effects;
    }

    private void judge(String last, List<WriteEffect> effects) {
        if (acks.state() == State.IMPOSSIBLE && !answered) {
            effects.addAll(unknown(last));
        }
    }

    private List<WriteEffect> applied() {
        StampedWrite made = Objects.requireNonNull(assignment);
        boolean isUpdate = write.mutation() instanceof Mutation.Typed;
        return answer(new Result.Done<>(new AppliedWrite(
                isUpdate ? ContextToken.NONE : tokens.context(partition, shownTo(made)),
                made.replaced(),
                storedBy(),
                dot(),
                keptFor == 0 ? List.of() : keepers())));
    }

    private List<NodeId> keepers() {
        return candidates.fallbacks().entrySet().stream()
                .filter(fallback -> (keptFor >>> fallback.getKey() & 1) != 0)
                .map(Map.Entry::getValue)
                .toList();
    }

    /**
     * What the client is told that it covers. The delta of an earlier try is the whole row of today, and that of an
     * update may carry leaves of others. These are left out, since the client has not seen them, and the next put with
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

    private List<WriteEffect> unknown(String last) {
        return answered
                ? List.of()
                : unknown(FailureMessages.unknown(subject(), candidates, acks, write.requestId(), last));
    }

    private List<WriteEffect> unknown(Failure failure) {
        return answer(
                new Result.Unknown<>(failure.with(new Failure.Progress(candidates.required(), storedBy(), dot()))));
    }

    private List<WriteEffect> notApplied(Failure failure) {
        return answer(new Result.NotApplied<>(
                failure.with(new Failure.Progress(candidates.required(), List.of(), Optional.empty()))));
    }

    private List<WriteEffect> answer(Result<AppliedWrite> result) {
        answered = true;
        return List.of(new WriteEffect.Answer(result));
    }

    private Optional<Dot> dot() {
        return assignment == null
                ? Optional.empty()
                : Optional.of(assignment.delta().events().getFirst());
    }

    private String subject() {
        return FailureMessages.subject(write);
    }
}
