package io.dotkv.storage.hold;

import io.dotkv.kernel.Key;
import java.util.function.Predicate;

/**
 * What holds the keys of one replica. Only {@link Holders} decides what follows from that for an access.
 *
 * @param isUndoable whether the rollback log has the old state of a row's key. On the thread of the shard
 */
public record Holds(Latches latches, Claims claims, Predicate<Key> isUndoable) {
    public Holds(Predicate<Key> isUndoable) {
        this(new Latches(), new Claims(), isUndoable);
    }

    /** Whether the replica has no latch and no claim. */
    public boolean areNone() {
        return !latches.isAnyHeld() && claims.isEmpty();
    }

    /** Ends the latches and claims whose lease has passed, and wakes all tasks that wait for either. */
    public void endDue(long nowNanos) {
        latches.endDue(nowNanos);
        claims.endDue(nowNanos);
    }

    public void endAll() {
        latches.endAll();
        claims.endAll();
    }
}
