package io.dotkv.storage.api;

import io.dotkv.kernel.Leaf;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * A time during which some nodes had no contact with any other. No node outside can have learned of what was written
 * inside during that time, and so none can have renewed it.
 *
 * @param inside the numbers of these nodes
 * @param sinceMillis wall time from which on that holds, with a margin for the differences between clocks
 * @param untilMillis wall time up to which it is known to hold
 */
public record Isolation(NavigableSet<Integer> inside, long sinceMillis, long untilMillis) {
    public static final Isolation NONE = new Isolation(new TreeSet<>(), 0, 0);

    public Isolation {
        inside = Collections.unmodifiableNavigableSet(new TreeSet<>(inside));
    }

    /** Whether a leaf was written inside, during that time, and continues nothing older. */
    public boolean hasWritten(Leaf leaf) {
        return leaf.bornMillis() > sinceMillis
                && leaf.bornMillis() <= untilMillis
                && inside.contains(leaf.dot().actor().node());
    }

    public boolean areOutside(List<Integer> nodes) {
        return nodes.stream().noneMatch(inside::contains);
    }
}
