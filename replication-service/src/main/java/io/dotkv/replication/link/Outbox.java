package io.dotkv.replication.link;

import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.LinkMessage;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The deltas of this process that are on their way to one other region, and the age of the oldest write that the region
 * has not confirmed.
 *
 * <p>A delta for which no client waits is dropped when the outbox is full, or when its relay does not answer. Only the
 * time of the oldest dropped write is kept, until the region is known to have pulled it. A delta for which a client
 * waits goes directly to the replicas in these cases.
 *
 * <p>After such a drop the link is left to pulls, until they have brought the region all writes up to the drop.
 * Otherwise a link that stays full would carry scattered deltas, and the far clocks would get ever more gaps.
 *
 * <p>Each event adds the effects to carry out to a list. One thread at a time.
 */
final class Outbox {

    /** A delta whose relay has not answered for so long is given up. */
    static final long GIVE_UP_NANOS = 3_000_000_000L;

    private static final long MIN_PATIENCE_NANOS = 100_000_000L;
    private static final long MAX_PATIENCE_NANOS = 1_000_000_000L;

    private final long maxBytes;

    /** By id, the oldest first. */
    private final SequencedMap<Long, Crossing> open = new LinkedHashMap<>();

    private long heldBytes;
    private long nextId;

    /** The moving average of the time until an answer comes through a relay. */
    private long roundTripNanos = MIN_PATIENCE_NANOS;

    /** When the oldest missed write began; empty if the region lacks none. */
    private OptionalLong missedSince = OptionalLong.empty();

    /** The missed writes that may not be in the replicas of the own region yet. */
    private int missedUnended;

    private long lastMissedEndNanos;

    /** Since when the link is left to pulls; empty while deltas are sent. */
    private OptionalLong pausedSince = OptionalLong.empty();

    sealed interface Effect {

        /** Send the delta to this relay. */
        record Relay(NodeId relay, LinkMessage.Relayed delta, long sizeBytes) implements Effect {}

        /** Call these replicas, and report their answers under the id. */
        record Direct(long id, FarWrite write, long replicas) implements Effect {}

        /** Tell the write what has become of its delta at these replicas. */
        record Tell(FarWrite write, long replicas, Outcome<Confirmation> outcome) implements Effect {}

        /** No majority has confirmed the write. Call {@link #missedEnded} when it has ended. */
        record Missed(FarWrite write) implements Effect {}
    }

    /** @param firstId random, so that a late answer to an earlier process confirms nothing */
    Outbox(long maxBytes, long firstId) {
        this.maxBytes = maxBytes;
        this.nextId = firstId;
    }

    /** @param relay null to send the delta to each replica */
    void add(Crossing crossing, @Nullable NodeId relay, List<Effect> effects) {
        boolean isAwaited = crossing.write.isAwaited();
        boolean isFull = heldBytes > 0 && heldBytes + crossing.sizeBytes > maxBytes;
        long id = nextId++;
        open.put(id, crossing);
        heldBytes += crossing.sizeBytes;
        if (relay == null) {
            // The link is not full but down. When it returns, fresh deltas need not wait for all that was missed.
            pausedSince = OptionalLong.empty();
        }
        if ((isFull || pausedSince.isPresent()) && !isAwaited) {
            pause(crossing.beganNanos);
            giveUp(id, crossing, "the link to its region is full", effects);
        } else if (isFull || relay == null) {
            goDirect(id, crossing, crossing.unanswered(), effects);
        } else {
            effects.add(new Effect.Relay(relay, crossing.message(id, isAwaited), crossing.sizeBytes));
        }
    }

    /** An answer has come through a relay. */
    void relayed(LinkMessage.Answer answer, long nowNanos, List<Effect> effects) {
        Crossing crossing = open.get(answer.id());
        int replica = crossing == null ? -1 : crossing.indexOf(answer.replica());
        if (crossing == null || replica < 0) {
            return;
        }
        roundTripNanos += (nowNanos - crossing.beganNanos - roundTripNanos) / 16;
        if (answer.outcome() instanceof Outcome.Done) {
            settle(answer.id(), crossing, replica, answer.outcome(), effects);
        } else if ((crossing.relayed() >>> replica & 1) != 0) {
            if (crossing.write.isAwaited() && mayBeTheRelays(answer.outcome())) {
                goDirect(answer.id(), crossing, 1L << replica, effects);
            } else {
                settle(answer.id(), crossing, replica, answer.outcome(), effects);
            }
        }
    }

    /** A replica that was called directly has answered. */
    void answered(long id, int replica, Outcome<Confirmation> outcome, List<Effect> effects) {
        Crossing crossing = open.get(id);
        if (crossing != null && (crossing.unanswered() >>> replica & 1) != 0) {
            settle(id, crossing, replica, outcome, effects);
        }
    }

    /** Looks after the deltas whose answers are late. */
    void sweep(long nowNanos, List<Effect> effects) {
        long patienceNanos = Math.clamp(2 * roundTripNanos + MIN_PATIENCE_NANOS, 0, MAX_PATIENCE_NANOS);
        List<Map.Entry<Long, Crossing>> late = open.sequencedEntrySet().stream()
                .takeWhile(entry -> nowNanos - entry.getValue().beganNanos >= patienceNanos)
                .map(entry -> Map.entry(entry.getKey(), entry.getValue()))
                .toList();
        for (Map.Entry<Long, Crossing> entry : late) {
            Crossing crossing = entry.getValue();
            if (crossing.write.isAwaited()) {
                goDirect(entry.getKey(), crossing, crossing.relayed(), effects);
            } else if (crossing.isConfirmed()) {
                close(entry.getKey(), crossing, effects);
            } else if (nowNanos - crossing.beganNanos >= GIVE_UP_NANOS) {
                pause(nowNanos);
                giveUp(entry.getKey(), crossing, "its region has not answered", effects);
            }
        }
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    /** The age of the oldest write that no majority of the region has confirmed; 0 if there is none. */
    long lagNanos(long nowNanos) {
        long lagNanos = missedSince.isPresent() ? nowNanos - missedSince.getAsLong() : 0;
        for (Crossing crossing : open.sequencedValues()) {
            if (!crossing.isConfirmed()) {
                return Math.max(0, Math.max(lagNanos, nowNanos - crossing.beganNanos));
            }
        }
        return Math.max(0, lagNanos);
    }

    /** A missed write has ended, so the clocks of the own region have it from now on if it was acknowledged. */
    void missedEnded(long nowNanos) {
        missedUnended--;
        lastMissedEndNanos = nowNanos;
    }

    /** A majority of the region has all that the own region had acknowledged at this time. */
    void confirmedUpTo(long markNanos) {
        if (missedUnended == 0 && markNanos - lastMissedEndNanos > 0) {
            missedSince = OptionalLong.empty();
        }
        if (pausedSince.isPresent() && markNanos - pausedSince.getAsLong() > 0) {
            pausedSince = OptionalLong.empty();
        }
    }

    private void pause(long nowNanos) {
        pausedSince = OptionalLong.of(pausedSince.orElse(nowNanos));
    }

    /** Whether the failure may be one of the relay, and not of the replica. */
    private static boolean mayBeTheRelays(Outcome<Confirmation> outcome) {
        return !(outcome instanceof Outcome.Refused<Confirmation>(Refusal refusal))
                || refusal.reason() == Refusal.Reason.UNREACHABLE
                || refusal.reason() == Refusal.Reason.OVERLOADED;
    }

    private static void goDirect(long id, Crossing crossing, long replicas, List<Effect> effects) {
        if (replicas != 0) {
            crossing.goDirect(replicas);
            effects.add(new Effect.Direct(id, crossing.write, replicas));
        }
    }

    private void settle(long id, Crossing crossing, int replica, Outcome<Confirmation> outcome, List<Effect> effects) {
        crossing.answered(replica, outcome instanceof Outcome.Done);
        effects.add(new Effect.Tell(crossing.write, 1L << replica, outcome));
        if (crossing.unanswered() == 0) {
            close(id, crossing, effects);
        }
    }

    private void giveUp(long id, Crossing crossing, String why, List<Effect> effects) {
        effects.add(new Effect.Tell(crossing.write, crossing.unanswered(), Outcome.unknown(why)));
        close(id, crossing, effects);
    }

    private void close(long id, Crossing crossing, List<Effect> effects) {
        open.remove(id);
        heldBytes -= crossing.sizeBytes;
        if (!crossing.isConfirmed()) {
            if (missedSince.isEmpty() || crossing.beganNanos - missedSince.getAsLong() < 0) {
                missedSince = OptionalLong.of(crossing.beganNanos);
            }
            missedUnended++;
            effects.add(new Effect.Missed(crossing.write));
        }
    }
}
