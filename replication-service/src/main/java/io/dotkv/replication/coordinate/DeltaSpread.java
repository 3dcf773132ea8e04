package io.dotkv.replication.coordinate;

import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.route.AckTracker;
import io.dotkv.replication.route.AckTracker.State;
import io.dotkv.replication.route.Candidates;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Sends a delta to the replicas of its partition until the level is reached. It is the second half of every write to an
 * ordinary key, whether a mutation or a command has made the delta. One object is one round under one layout.
 *
 * <p>A replica may confirm the write, lose its disk, and catch up from others before the write reaches them. These tell
 * so by their {@linkplain Confirmation#fence fence}, and then all are asked once more.
 *
 * <p>Each event returns the effects to carry out, in order. One thread at a time.
 */
final class DeltaSpread {

    private final SpreadRequest request;
    private final Candidates candidates;
    private final AckTracker acks;
    private final long far;

    /** The replicas that were reachable when the round began. */
    private long asked;

    private long keptFor;
    private boolean isOver;

    /** The highest fence of the confirmations, or the version that was known before any was asked for. */
    private long fence;

    /** Whether a replica that has confirmed the write may have lost it and caught up since. */
    private boolean isDoubtful;

    private boolean isAskedAgain;

    /** What the next round takes over from one that has not reached the level. */
    record Progress(List<NodeId> confirmed, long fence, boolean isDoubtful) {}

    /**
     * @param version of the agreed state, which was known before the write began
     * @param far the replicas in other regions
     */
    DeltaSpread(SpreadRequest request, Candidates candidates, long version, long far) {
        this.far = far;
        this.request = request;
        this.candidates = candidates;
        this.acks = new AckTracker(candidates.writes());
        this.fence = version;
    }

    /** Begins while the replica that made the delta is making it durable. That replica's answer is {@link #applied}. */
    List<SpreadEffect> start(int origin, long reachable) {
        return begin(1L << origin, reachable);
    }

    /** @param left the replicas that have the delta on its way already */
    private List<SpreadEffect> begin(long left, long reachable) {
        Delta delta = request.write().delta();
        List<SpreadEffect> effects = new ArrayList<>(candidates.count());
        asked = reachable;
        long crossing = 0;
        for (int replica = 0; replica < candidates.count(); replica++) {
            if ((left >>> replica & 1) != 0 || acks.isDone(replica)) {
                continue;
            }
            // Also if it cannot be reached from here: its relay may reach it, and the write counts for the lag.
            crossing |= far & 1L << replica;
            if ((reachable >>> replica & 1) != 0) {
                if ((far >>> replica & 1) == 0) {
                    effects.add(new SpreadEffect.Apply(replica, delta));
                }
            } else if (candidates.fallbacks().containsKey(replica)
                    && delta.parts().isEmpty()) {
                effects.add(new SpreadEffect.Keep(replica, delta));
            } else {
                acks.failed(replica);
                effects.add(new SpreadEffect.Unconfirmed(replica));
            }
        }
        if (crossing != 0) {
            effects.add(new SpreadEffect.Cross(crossing, delta));
        }
        effects.addAll(judge("the others cannot be reached"));
        return effects;
    }

    /** Begins when the delta is durable at the replica that made it, which has told this fence. */
    List<SpreadEffect> startDurable(NodeId origin, long told) {
        note(told);
        return resume(new Progress(List.of(origin), fence, isDoubtful));
    }

    /** Begins where an earlier round has ended. Its confirmations count if their nodes still have a replica. */
    List<SpreadEffect> resume(Progress earlier) {
        return resume(earlier, List.of());
    }

    /** The same when these nodes were just sent the delta. They get it again only if the level is not reached yet. */
    List<SpreadEffect> resume(Progress earlier, List<NodeId> sentTo) {
        fence = earlier.fence;
        isDoubtful = earlier.isDoubtful;
        long left = 0;
        for (int replica = 0; replica < candidates.count(); replica++) {
            if (earlier.confirmed.contains(candidates.nodes().get(replica))) {
                acks.done(replica);
            }
            left |= sentTo.contains(candidates.nodes().get(replica)) ? 1L << replica : 0;
        }
        return begin(acks.state() == State.SATISFIED ? left : 0, candidates.reachable());
    }

    /** Begins the round that follows an {@link SpreadEffect.AskAgain}. */
    List<SpreadEffect> askAgain(long doubtedFence) {
        fence = Math.max(fence, doubtedFence);
        isAskedAgain = true;
        return begin(0, candidates.reachable());
    }

    /** Whether the round has its result. */
    boolean isOver() {
        return isOver;
    }

    Progress progress() {
        return new Progress(storedBy(), fence, isDoubtful);
    }

    /** A replica has finished with the delta. */
    List<SpreadEffect> applied(int replica, Outcome<Confirmation> outcome) {
        if (outcome instanceof Outcome.Done<Confirmation>(Confirmation confirmation)) {
            note(confirmation.fence());
        }
        return settled(replica, outcome);
    }

    /** The same for a replica in another region. One that was not reachable has been counted otherwise. */
    List<SpreadEffect> appliedFar(int replica, Outcome<Confirmation> outcome) {
        return (asked >>> replica & 1) == 0 ? List.of() : applied(replica, outcome);
    }

    /** Whether the round goes on, and cannot reach its level without further answers from other regions. */
    boolean waitsForFar() {
        return !isOver && !acks.canBeReachedWith(~far);
    }

    /** The fallback of a replica has finished with the delta. */
    List<SpreadEffect> kept(int replica, Outcome<Long> outcome) {
        keptFor |= outcome instanceof Outcome.Done<Long> ? 1L << replica : 0;
        return settled(replica, outcome);
    }

    /** The deadline has passed, or the caller has given the write up. */
    List<SpreadEffect> expired() {
        return isOver
                ? List.of()
                : unknown(FailureMessages.unknownAtDeadline(
                        request.subject().get(), candidates, acks, request.requestId()));
    }

    private List<SpreadEffect> settled(int replica, Outcome<?> outcome) {
        if (outcome instanceof Outcome.Done || (candidates.isFormer(replica) && hasReleased(outcome))) {
            acks.done(replica);
            return judge("");
        }
        acks.failed(replica);
        List<SpreadEffect> effects = new ArrayList<>(2);
        effects.add(new SpreadEffect.Unconfirmed(replica));
        effects.addAll(judge(candidates.nodes().get(replica) + ": " + outcome.trouble()));
        return effects;
    }

    private static boolean hasReleased(Outcome<?> outcome) {
        return outcome instanceof Outcome.Refused<?>(Refusal refusal)
                && refusal.reason() == Refusal.Reason.NOT_A_REPLICA;
    }

    private void note(long told) {
        if (told == Confirmation.UNKNOWN_FENCE) {
            isDoubtful |= !isAskedAgain;
        } else if (told > fence) {
            fence = told;
            isDoubtful = true;
        }
    }

    private List<SpreadEffect> judge(String lastTrouble) {
        return switch (isOver ? State.PENDING : state()) {
            case PENDING -> List.of();
            case SATISFIED -> reached();
            case IMPOSSIBLE ->
                unknown(FailureMessages.unknown(
                        request.subject().get(),
                        candidates,
                        acks,
                        request.requestId(),
                        acks.state() == State.SATISFIED ? "only fallbacks have it" : lastTrouble));
        };
    }

    /** Fallbacks alone do not reach a level: some replica must have the write. */
    private State state() {
        State counted = acks.state();
        if (counted != State.SATISFIED || keptFor == 0 || !storedBy().isEmpty()) {
            return counted;
        }
        List<NodeId> awaited = candidates.which(replica -> !acks.isDone(replica) && !acks.hasFailed(replica));
        return awaited.isEmpty() ? State.IMPOSSIBLE : State.PENDING;
    }

    /** Reads are not sure to see a write that one replica or a fallback has acknowledged, so it is not doubted. */
    private List<SpreadEffect> reached() {
        isOver = true;
        return isDoubtful && keptFor == 0 && candidates.required() != 1
                ? List.of(new SpreadEffect.AskAgain(fence))
                : List.of(new SpreadEffect.End(
                        new Result.Done<>(new Copies(storedBy(), keptFor == 0 ? List.of() : keepers()))));
    }

    private List<SpreadEffect> unknown(Failure failure) {
        isOver = true;
        Optional<Dot> dot = Optional.of(request.write().delta().events().getFirst());
        return List.of(new SpreadEffect.End(
                new Result.Unknown<>(failure.with(new Failure.Progress(candidates.required(), storedBy(), dot)))));
    }

    /** The replicas that have it, without those for which others keep it. */
    private List<NodeId> storedBy() {
        return candidates.which(
                replica -> acks.isDone(replica) && (keptFor >>> replica & 1) == 0 && !candidates.isFormer(replica));
    }

    private List<NodeId> keepers() {
        return candidates.fallbacks().entrySet().stream()
                .filter(fallback -> (keptFor >>> fallback.getKey() & 1) != 0)
                .map(Map.Entry::getValue)
                .toList();
    }
}
