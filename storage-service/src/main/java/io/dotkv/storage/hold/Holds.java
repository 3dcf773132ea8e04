package io.dotkv.storage.hold;

import io.dotkv.kernel.Key;
import java.util.function.Predicate;

/**
 * The holders of the keys of one replica. Only {@link Holders} decides whether an access has to wait for them.
 *
 * @param isUndoable whether an atomic program that may still be undone has written this row, or another row of the same
 *     key, such as an element row. Called on the thread of the shard
 */
public record Holds(Latches latches, Precedence precedence, Predicate<Key> isUndoable) {
    public Holds(Predicate<Key> isUndoable) {
        this(new Latches(), new Precedence(), isUndoable);
    }
}
