package io.dotkv.storage.replica.store;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.View;
import java.util.Collection;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The clock of a replica and its log: for each recent event, the key that it changed.
 *
 * <p>On disk the clock is the last checkpoint and the log records above it. A checkpoint also prunes: of each actor the
 * newest events stay in the log, and of those nothing that all replicas have confirmed. No write carries the events
 * of a sweep to the other replicas, so the log grows for those. Beyond its retention, a log may fill its
 * <i>share</i> of a budget that all logs of the storage have together.
 *
 * <p>Invariant: every event of the clock has a log record, is pruned, or is of a retired actor. One thread.
 */
public final class EventLog {
    private static final int CHECKPOINT_EVENTS = 4096;

    /** A clock with many gaps is written less often, so that checkpoints cost at most this for each event. */
    private static final int CHECKPOINT_BYTES_PER_EVENT = 8;

    /** For sweeps the log grows to so many times its retention. */
    private static final int MOST_RETENTIONS = 32;

    /** A sweep may be so many times the retention ahead of a peer. The rest is for other events, and a late report. */
    private static final int AHEAD_RETENTIONS = 8;

    private final long retention;
    private long extraRetention;
    private volatile long share;

    /** The share by which the last checkpoint has pruned. */
    private long prunedShare = Long.MAX_VALUE;

    private DotSet clock;
    private DotSet pruned;
    private DotSet recordsGone;
    private DotSet leaving = DotSet.EMPTY;
    private boolean checkpointDue;
    private long sinceCheckpoint;
    private int checkpointEvents = CHECKPOINT_EVENTS;
    private Supplier<@Nullable Dot> firstKept = () -> null;

    public EventLog(PartitionStore store, View view, long retention) {
        this.retention = retention;
        this.clock = store.clock(view);
        this.pruned = store.pruned(view);
        this.recordsGone = clock.wholeBoots();
    }

    public DotSet clock() {
        return clock;
    }

    /** How many events the log has records of. */
    public long size() {
        return clock.size() - pruned.size();
    }

    /** Sets how many events the log may keep, of all actors together. Its retention holds in any case. Any thread. */
    public void share(long events) {
        share = events;
    }

    /** Asks for a checkpoint if the share has shrunk by an eighth, so that a log without writes makes room too. */
    public void fitShare() {
        long events = share;
        checkpointDue |= events > 0 && events < prunedShare - prunedShare / 8 && size() > Math.max(events, retention);
    }

    /** A row of a deleted collection has gone. The log keeps its event, and one that comes between two such. */
    public void swept() {
        extraRetention = Math.min(extraRetention + 2, (MOST_RETENTIONS - 1) * retention);
    }

    /** How many of the newest events of each actor it keeps for a peer that lacks them, apart from sweeps. */
    public long retention() {
        return retention;
    }

    /** How many events of sweeps a peer may lack, and still find them here. */
    public long sweepWindow() {
        return AHEAD_RETENTIONS * retention;
    }

    /** Takes an event into the clock; false when it was there. A log record belongs to it, in the same batch. */
    public boolean take(Dot dot) {
        if (clock.contains(dot)) {
            return false;
        }
        clock = clock.with(dot);
        return true;
    }

    /** The same for many events, with one pass over the clock. */
    public void takeAll(Collection<Dot> dots) {
        clock = clock.union(DotSet.of(dots));
    }

    /** Takes events into the clock of which nobody here knows the key; how many were new. */
    public long takeUnlogged(DotSet dots) {
        DotSet news = dots.minus(clock);
        if (!news.isEmpty()) {
            clock = clock.union(news);
            pruned = pruned.union(news).minus(clock.wholeBoots());
            checkpointDue = true;
        }
        return news.size();
    }

    /**
     * All dots of the boots before this actor's are in the clock from now on, and nothing else is remembered of them.
     */
    public void raiseFloor(Actor first) {
        clock = clock.union(DotSet.allBelow(first));
        pruned = pruned.minus(clock.wholeBoots());
        checkpointDue = true;
    }

    /** Whether the next batch holds a floor that the disk does not have. */
    public boolean raisesFloor() {
        return !clock.wholeBoots().equals(recordsGone);
    }

    /** Sets who names an event whose record stays, with those of its actor's later events. Null stands for none. */
    public void keepFrom(Supplier<@Nullable Dot> first) {
        firstKept = first;
    }

    /** Takes events out of the clock and the log with the next batch, as if they had never been applied. */
    public void forget(DotSet events) {
        clock = clock.minus(events);
        leaving = leaving.union(events);
        checkpointDue = true;
    }

    /** Drops the records of these events with the next batch. */
    public void prune(DotSet confirmed) {
        Dot kept = firstKept.get();
        DotSet news = recorded(confirmed);
        if (kept != null) {
            news = news.minus(DotSet.upTo(kept.actor(), clock.highest(kept.actor()))
                    .minus(DotSet.upTo(kept.actor(), kept.counter()))
                    .with(kept));
        }
        if (!news.isEmpty()) {
            leaving = leaving.union(news);
            pruned = pruned.union(news);
            checkpointDue = true;
        }
    }

    /** Those of these events that have a record. */
    public DotSet recorded(DotSet events) {
        return events.intersect(clock).minus(pruned).minus(clock.wholeBoots());
    }

    /** Whether the log has a record of this event. */
    public boolean hasRecord(Dot dot) {
        return !pruned.contains(dot)
                && clock.floorOf(dot.actor().node()) <= dot.actor().boot();
    }

    /** Asks for a checkpoint with the next batch, unless there is nothing new since the last. */
    public void checkpoint() {
        checkpointDue |= sinceCheckpoint > 0;
    }

    /** Whether the next batch has to hold a checkpoint, even if nothing else. */
    public boolean isCheckpointDue() {
        return checkpointDue;
    }

    /** Adds a checkpoint to a batch that already has the records of so many new events, if one is due. */
    public void addTo(Engine.Batch batch, EngineKeys keys, int newEvents) {
        sinceCheckpoint += newEvents;
        if (!checkpointDue && sinceCheckpoint < checkpointEvents) {
            return;
        }
        extraRetention = Math.min(extraRetention, 2 * size());
        prunedShare = share;
        long newest = Math.max(retention + extraRetention, shareOfAnActor());
        for (Actor actor : clock.actors()) {
            prune(batch, keys, actor, newest);
        }
        dropClosed(batch, keys);
        dropLeaving(batch, keys);
        batch.put(keys.pruned(), PartitionStore.encode(pruned));
        byte[] encoded = PartitionStore.encode(clock);
        batch.put(keys.clock(), encoded);
        checkpointEvents = Math.max(CHECKPOINT_EVENTS, encoded.length / CHECKPOINT_BYTES_PER_EVENT);
        checkpointDue = false;
        sinceCheckpoint = 0;
    }

    private void dropClosed(Engine.Batch batch, EngineKeys keys) {
        for (Actor first : clock.floors()) {
            if (recordsGone.floorOf(first.node()) < first.boot()) {
                batch.deleteRange(keys.log(new Actor(first.node(), 1), 0), keys.log(first, 0));
            }
        }
        recordsGone = clock.wholeBoots();
    }

    private void dropLeaving(Engine.Batch batch, EngineKeys keys) {
        for (Actor actor : leaving.actors()) {
            long[] runs = leaving.runsOf(actor);
            for (int run = 0; run < runs.length; run += 2) {
                batch.deleteRange(keys.log(actor, runs[run]), keys.log(actor, runs[run + 1] + 1));
            }
        }
        leaving = DotSet.EMPTY;
    }

    private long shareOfAnActor() {
        if (size() <= prunedShare || prunedShare <= retention) {
            return prunedShare;
        }
        DotSet logged = recorded(clock);
        return FairShare.limit(
                prunedShare,
                logged.actors().stream()
                        .mapToLong(actor -> logged.intersect(DotSet.upTo(actor, logged.highest(actor)))
                                .size())
                        .toArray());
    }

    private void prune(Engine.Batch batch, EngineKeys keys, Actor actor, long newest) {
        long last = clock.highest(actor) - newest;
        Dot kept = firstKept.get();
        if (kept != null && kept.actor().equals(actor)) {
            last = Math.min(last, kept.counter() - 1);
        }
        if (last < 1) {
            return;
        }
        DotSet old = DotSet.upTo(actor, last).intersect(clock).minus(pruned);
        if (!old.isEmpty()) {
            pruned = pruned.union(old);
            batch.deleteRange(keys.log(actor, 0), keys.log(actor, last + 1));
        }
    }
}
