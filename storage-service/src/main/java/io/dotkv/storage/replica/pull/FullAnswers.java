package io.dotkv.storage.replica.pull;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.storage.api.PartitionClock.ResumePoint;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.replica.store.EngineKeys;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The full answers to pulls that are in progress, with the ranges that were applied.
 *
 * <p>An answer is whole when its ranges were taken from the first key to the last in order, each in this life of the
 * process: what was applied before a crash may be lost, and the ranges of two answers must not be taken for those of
 * one. An answer can also begin where the {@link CopyProgress} ends.
 *
 * <p>Between a range and the end, the replica does not have the sender's clock yet, but it has the sender's state of
 * every key in the range. So a value that the sender covered and that did not come with the range is dead, though
 * neither clock nor row here can tell: for a key that neither side had there is no row. If such a value came in
 * meanwhile, the clock taken at the end would keep it alive for ever.
 *
 * <p>One thread.
 */
public final class FullAnswers {
    private static final int REMEMBERED = 64;

    private final Map<Long, Taken> underWay = new LinkedHashMap<>();
    private final CopyProgress progress;

    public FullAnswers(View view, EngineKeys keys) {
        this.progress = new CopyProgress(view, keys);
    }

    /**
     * The ranges up to and including a key were taken, all of them when it is empty, from a sender that covered this.
     */
    private record Taken(Optional<Bytes> upTo, DotSet covered, boolean isResumed) {
        boolean has(Key key) {
            return upTo.isEmpty() || key.bytes().compareTo(upTo.get()) <= 0;
        }
    }

    /** A range has been joined; with the clock before and after it. */
    void tookRange(long answer, PullMessage.KeyRange range, DotSet earlier, DotSet clock) {
        Taken before = underWay.get(answer);
        boolean follows = before == null
                ? range.after().isEmpty() || progress.isContinuedBy(range, clock)
                : before.upTo.equals(Optional.of(range.after()));
        if (!follows) {
            return;
        }
        progress.took(range, earlier, clock);
        boolean isResumed = before == null ? !range.after().isEmpty() : before.isResumed;
        underWay.put(answer, new Taken(range.upTo(), range.covered(), isResumed));
        if (underWay.size() > REMEMBERED) {
            underWay.remove(underWay.keySet().iterator().next());
        }
    }

    /** What is left of a range whose first part was taken before. */
    PullMessage.KeyRange restOf(long answer, PullMessage.KeyRange range) {
        Taken taken = underWay.get(answer);
        Optional<Bytes> last = taken == null ? Optional.empty() : taken.upTo;
        return last.filter(_ -> !last.equals(range.upTo()))
                .map(Key::new)
                .filter(range::contains)
                .map(range::behind)
                .orElse(range);
    }

    /** Whether every range of the answer has been taken. It is then over, one way or the other. */
    boolean tookAll(PullMessage.End end, DotSet clock) {
        Taken taken = underWay.remove(end.answer());
        // Events beyond the sender's base can be of keys that a resumed answer has skipped.
        return taken != null
                && taken.upTo.isEmpty()
                && (!taken.isResumed || clock.containsAll(end.clock().minus(taken.covered)));
    }

    /** Forgets the resume point when the clock has all that it covers. */
    void reached(DotSet clock) {
        progress.forgetIf(clock::containsAll);
    }

    /**
     * Gives all of them up: a row has become what they do not know of. Nobody's clock is taken, and the next pull
     * begins anew.
     */
    public void giveUp() {
        giveUpIf(covered -> true);
    }

    /** Gives those up for whose covered events a condition holds. */
    public void giveUpIf(Predicate<DotSet> condition) {
        underWay.values().removeIf(taken -> condition.test(taken.covered));
        progress.forgetIf(condition);
    }

    /** Where an interrupted answer can continue. */
    public Optional<ResumePoint> resumePoint() {
        return progress.point();
    }

    /** The retired actors whose floors come with the end of the copy, like their events before. Any thread. */
    public DotSet comingFloors() {
        return progress.floors();
    }

    /** Sets who is told when the resume point changes. */
    public void onChange(Runnable listener) {
        progress.onChange(listener);
    }

    /** Whether the resume point has to be written. */
    public boolean isChanged() {
        return progress.isChanged();
    }

    public void addTo(Engine.Batch batch) {
        progress.addTo(batch);
    }

    public boolean areNone() {
        return underWay.isEmpty() && progress.point().isEmpty();
    }

    /** What is covered for a key by the ranges that were taken, beyond what clock and row say. */
    public DotSet covered(Key key) {
        DotSet covered = progress.covered(key);
        for (Taken taken : underWay.values()) {
            if (taken.has(key)) {
                covered = covered.union(taken.covered);
            }
        }
        return covered;
    }
}
