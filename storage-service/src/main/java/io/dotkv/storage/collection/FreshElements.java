package io.dotkv.storage.collection;

import io.dotkv.commands.list.ListPositions;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Leaf;
import io.dotkv.storage.api.Requests;
import java.util.List;
import java.util.function.Predicate;

/**
 * Tells which list elements of a replica have no past. An element is <i>fresh</i> if it is named after the random id of
 * a command that runs only once. No replica has a row of it yet, and its leaf has replaced no other. The names in sets
 * and streams can recur, so they are never fresh.
 *
 * <p>One thread, the shard's.
 */
final class FreshElements {

    /** The own list leaves with a higher counter are fresh. The maximum stands for all events so far. */
    private long freshAfter = Long.MAX_VALUE;

    private Predicate<Bytes> isFresh = _ -> false;

    /** Whether an element of the present write is fresh. */
    boolean isFresh(Bytes name) {
        return isFresh.test(name);
    }

    static boolean isFresh(Bytes name, CommandRunner.Attempt attempt) {
        return attempt.mode().retries() == Requests.Execute.Retries.NONE && ListPositions.isOf(name, attempt.id());
    }

    /** A write of a list begins after the own event with this counter. */
    void writeBegins(long lastIssued, Predicate<Bytes> freshNames) {
        isFresh = freshNames;
        freshAfter = Math.min(freshAfter, lastIssued);
    }

    /** The present write has an element that is not fresh, as that of {@code LSET} has. */
    void rewrites() {
        freshAfter = Long.MAX_VALUE;
    }

    /** Whether these list leaves surely have no predecessors, which another replica could still have. */
    boolean areFirst(List<Leaf> leaves, Actor own) {
        return leaves.stream()
                .allMatch(leaf -> leaf.dot().actor().equals(own) && leaf.dot().counter() > freshAfter);
    }
}
