package io.dotkv.storage.hold;

import io.dotkv.kernel.Key;
import java.util.function.Predicate;

/**
 * The holders of the keys of one replica. Only {@link Holders} decides whether an access has to wait for them.
 *
 * @param isUndoable whether an atomic program that may still be undone has written this row, or another row of the same
 *     key, such as an element row. Called on the thread of the shard
 */
public record Holds(Latches latches, Claims claims, Precedence precedence, Predicate<Key> isUndoable) {
    public Holds(Predicate<Key> isUndoable) {
        this(new Latches(), new Claims(), new Precedence(), isUndoable);
    }

    /** Whether the replica has no latch and no claim. */
    public boolean areNone() {
        return !latches.isAnyHeld() && claims.isEmpty();
    }

    /**
     * Ends the latches and claims whose lease has passed, and wakes all tasks that wait for a latch or claim. Even a
     * task whose key is still held is woken, so that it can notice that its own deadline has passed.
     *
     * @return whether a latch has ended
     */
    public boolean endDue(long nowNanos) {
        boolean hasEndedLatch = latches.endDue(nowNanos);
        claims.endDue(nowNanos);
        return hasEndedLatch;
    }

    public void endAll() {
        latches.endAll();
        claims.endAll();
    }
}
