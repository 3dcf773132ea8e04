package io.dotkv.engine.journal.events;

import static java.util.Arrays.compareUnsigned;

import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Deleted ranges that do not overlap, each with the sequence number of the last batch that deleted it. A tombstone
 * hides the entries of runs with a lower number. Immutable.
 */
final class RangeTombstones {
    static final RangeTombstones NONE = new RangeTombstones(new TreeMap<>(Arrays::compareUnsigned));

    private final NavigableMap<byte[], Range> byStart;

    /** From the first key, inclusive, to the second, exclusive, which is above it. */
    @SuppressWarnings("ArrayRecordComponent")
    record Range(byte[] from, byte[] to, long sequence) {}

    private RangeTombstones(NavigableMap<byte[], Range> byStart) {
        this.byStart = byStart;
    }

    Collection<Range> all() {
        return Collections.unmodifiableCollection(byStart.values());
    }

    /** With ranges that take the place of those which they overlap. */
    RangeTombstones with(List<Range> newer) {
        NavigableMap<byte[], Range> ranges = new TreeMap<>(byStart);
        for (Range range : newer) {
            splitAt(ranges, range.from);
            splitAt(ranges, range.to);
            ranges.subMap(range.from, range.to).clear();
            ranges.put(range.from, range);
        }
        return new RangeTombstones(ranges);
    }

    private static void splitAt(NavigableMap<byte[], Range> ranges, byte[] key) {
        Map.Entry<byte[], Range> before = ranges.lowerEntry(key);
        if (before != null && compareUnsigned(before.getValue().to, key) > 0) {
            Range whole = before.getValue();
            ranges.put(whole.from, new Range(whole.from, key, whole.sequence));
            ranges.put(key, new Range(key, whole.to, whole.sequence));
        }
    }

    RangeTombstones keeping(Predicate<Range> isNeeded) {
        NavigableMap<byte[], Range> ranges = new TreeMap<>(byStart);
        ranges.values().removeIf(isNeeded.negate());
        return new RangeTombstones(ranges);
    }

    /** The first key at or after this one that is not hidden in a run. */
    byte[] firstVisible(byte[] key, RunInfo run) {
        byte[] first = key;
        while (true) {
            Map.Entry<byte[], Range> floor = byStart.floorEntry(first);
            if (floor == null
                    || floor.getValue().sequence <= run.sequence()
                    || compareUnsigned(floor.getValue().to, first) <= 0) {
                return first;
            }
            first = floor.getValue().to;
        }
    }

    boolean hides(RunSection section, RunInfo run) {
        return compareUnsigned(firstVisible(section.first(), run), section.last()) > 0;
    }

    /** Where the next tombstone after this key begins. */
    byte @Nullable [] nextStart(byte[] key) {
        return byStart.higherKey(key);
    }
}
