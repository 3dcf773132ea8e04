package io.dotkv.storage.replica.retry;

import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.types.ElementLeaves;

/**
 * Determines the {@linkplain WriteRecord.Try#past past} of an attempt: all events that it may have replaced. That
 * includes what its leaves have replaced through other writes. If a past lacked such an event, the attempt would be
 * removed as superseded, though it has itself replaced the write that superseded it.
 */
public final class Pasts {
    private Pasts() {}

    /**
     * The past of an update or command that begins at this replica; empty if it cannot be known.
     *
     * <p>A leaf that arrived before the events which it had replaced leaves these in the context of its row. The
     * addition of an element covers only the leaves that it finds, so a missing addition may have replaced further
     * ones, of which the row tells nothing.
     *
     * @param clock the clock after the delta
     */
    public static DotSet ofOwn(Delta delta, Row before, DotSet clock) {
        DotSet events = DotSet.of(delta.events());
        DotSet carried = Row.dotsOf(delta.leaves()).minus(events);
        if (before.leaves().stream()
                .noneMatch(leaf -> delta.context().contains(leaf.dot()) && !carried.contains(leaf.dot()))) {
            return events;
        }
        DotSet seen = before.context().isEmpty() ? clock : clock.union(delta.context());
        return seen.containsAll(before.context()) ? seen.minus(carried) : DotSet.EMPTY;
    }

    /**
     * Whether the context of every delta that brings this leaf holds its past. It does for plain values, and for the
     * value of a field or a score in a row of its own, since their writes cover all that the writer has seen.
     */
    static boolean isInContext(Key key, Leaf leaf) {
        return leaf.path().isEmpty()
                || (key.bytes().startsWith(ElementRows.PREFIX) && ElementLeaves.isFieldOrScore(leaf));
    }
}
