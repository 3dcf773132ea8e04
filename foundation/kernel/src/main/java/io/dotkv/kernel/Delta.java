package io.dotkv.kernel;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A change of one row, as it travels between replicas: what a mutation did, a row that repairs a stale replica, or a
 * row of a pull. Joining it is idempotent and commutes with every other delta, so it may be delivered at any time, in
 * any order and any number of times.
 *
 * @param key whose row it changes
 * @param leaves the leaves it brings, in ascending order of dot
 * @param context what it covers; contains the dots of its leaves and its events
 * @param events the events whose whole effect is in this delta: the receiver's clock takes exactly these and no other
 * @param history the row that records this write in the history of its key, which is applied with it
 * @param parts what the same write does to the other rows of a large collection. They are applied with it, and first
 * @param attempt the facts of the attempt that has made the events, if the delta is that of a named write
 */
public record Delta(
        Key key,
        List<Leaf> leaves,
        DotSet context,
        List<Dot> events,
        Optional<Delta> history,
        List<Delta> parts,
        @Nullable AttemptFacts attempt) {
    /** About what the context and the events of a part take. */
    private static final int PART_BYTES = 256;

    public Delta {
        leaves = List.copyOf(leaves);
        events = List.copyOf(events);
        parts = List.copyOf(parts);
        for (int index = 0; index < leaves.size(); index++) {
            Leaf leaf = leaves.get(index);
            if (index > 0 && leaves.get(index - 1).dot().compareTo(leaf.dot()) >= 0) {
                throw new IllegalArgumentException("the leaves of a delta do not ascend by dot");
            }
            if (!context.contains(leaf.dot())) {
                throw new IllegalArgumentException("the context of a delta does not cover its leaf " + leaf.dot());
            }
        }
        for (Dot event : events) {
            if (!context.contains(event)) {
                throw new IllegalArgumentException("the context of a delta does not cover its event " + event);
            }
        }
    }

    /** A delta of one row. */
    public Delta(Key key, List<Leaf> leaves, DotSet context, List<Dot> events, Optional<Delta> history) {
        this(key, leaves, context, events, history, List.of(), null);
    }

    /** A delta without a record in the history. */
    public Delta(Key key, List<Leaf> leaves, DotSet context, List<Dot> events) {
        this(key, leaves, context, events, Optional.empty());
    }

    public Delta withHistory(Delta record) {
        return new Delta(key, leaves, context, events, Optional.of(record), parts, attempt);
    }

    public Delta withAttempt(@Nullable AttemptFacts facts) {
        return facts == null && attempt == null ? this : new Delta(key, leaves, context, events, history, parts, facts);
    }

    public Delta withParts(List<Delta> others) {
        return others.isEmpty() && parts.isEmpty()
                ? this
                : new Delta(key, leaves, context, events, history, others, attempt);
    }

    /** The same, but it also removes the leaves with these dots. */
    public Delta removing(DotSet dots) {
        if (dots.isEmpty()) {
            return this;
        }
        List<Leaf> fewer =
                leaves.stream().filter(leaf -> !dots.contains(leaf.dot())).toList();
        return new Delta(key, fewer, context.union(dots), events, history, parts, attempt);
    }

    /** The same with leaves that expire at this time, unless it is 0. */
    public Delta expiringAt(long millis) {
        if (millis == 0) {
            return this;
        }
        List<Leaf> expiring = leaves.stream()
                .map(leaf -> new Leaf(leaf.dot(), leaf.path(), leaf.time(), leaf.payload(), millis))
                .toList();
        return new Delta(key, expiring, context, events, history, parts, attempt);
    }

    /** About how much memory it holds. */
    public long weightBytes() {
        long ofParts = 0;
        for (Delta part : parts) {
            ofParts += PART_BYTES + part.weightBytes();
        }
        return ofParts
                + Leaf.OVERHEAD_BYTES
                + key.bytes().length()
                + Leaf.weightBytes(leaves)
                + (attempt == null ? 0 : attempt.sizeBytes())
                + (history.isPresent() ? history.get().weightBytes() : 0);
    }
}
