package io.dotkv.storage.collection;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Range;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Ranges of engine keys in the collections of one replica that are known to have no entry. An engine passes each
 * deleted key until a compaction drops it, so a walk costs what was removed before. With these it pays that once.
 *
 * <p>Walks add the gaps that were costly, and each change keeps them true. They are only in memory, and to forget one
 * is always safe.
 *
 * <p>One thread.
 */
final class KnownGaps {

    /** A gap is learned where a cursor has passed so many deleted keys. Fewer cost less than a jump does. */
    static final int MANY_PASSED = 16;

    private static final int GAP_BYTES = 160;
    private static final long FIRST_BYTES = 4 << 10;
    private static final long MOST_BYTES = 2 << 20;

    /**
     * @param from inclusive
     * @param to exclusive
     * @param used when a walk last had it, in a count of such uses
     */
    record Gap(Bytes from, Bytes to, long used) {

        long sizeBytes() {
            return (long) GAP_BYTES + from.length() + to.length();
        }
    }

    private final TreeMap<Bytes, Gap> byStart = new TreeMap<>();

    private long mostBytes = FIRST_BYTES;
    private long bytes;
    private long uses;

    void limit(long limitBytes) {
        mostBytes = Math.min(MOST_BYTES, limitBytes);
        fit();
    }

    long limitBytes() {
        return mostBytes;
    }

    boolean isEmpty() {
        return byStart.isEmpty();
    }

    /** The first gap with a key at or above this one. */
    @Nullable
    Gap atOrAbove(Bytes key) {
        Gap last = gapOf(byStart.floorEntry(key));
        return last != null && last.to.compareTo(key) > 0 ? last : gapOf(byStart.higherEntry(key));
    }

    /** The last gap with a key below this one. */
    @Nullable
    Gap below(Bytes key) {
        return gapOf(byStart.lowerEntry(key));
    }

    /** A walk has jumped over it. */
    void used(Gap gap) {
        byStart.put(gap.from, new Gap(gap.from, gap.to, ++uses));
    }

    /** A walk has found nothing from a key to before another. */
    void learn(Bytes from, Bytes to) {
        if (from.compareTo(to) < 0) {
            merge(from, to, ++uses);
        }
    }

    /** A key has an entry now. */
    void filled(Bytes key) {
        Gap gap = gapOf(byStart.floorEntry(key));
        if (gap != null && gap.to.compareTo(key) > 0) {
            remove(gap);
            add(new Gap(gap.from, key, gap.used));
            add(new Gap(Range.above(key), gap.to, gap.used));
        }
    }

    /** A key has no entry any more. The gaps beside it grow. */
    void emptied(Bytes key) {
        if (!byStart.isEmpty()) {
            Bytes above = Range.above(key);
            Gap last = gapOf(byStart.floorEntry(above));
            if (last != null && last.to.compareTo(key) >= 0) {
                merge(key, above, last.used);
            }
        }
    }

    private void merge(Bytes from, Bytes to, long used) {
        Gap merged = new Gap(from, to, used);
        for (Gap other = gapOf(byStart.floorEntry(to));
                other != null && other.to.compareTo(from) >= 0;
                other = below(other.from)) {
            remove(other);
            merged = new Gap(
                    other.from.compareTo(merged.from) < 0 ? other.from : merged.from,
                    other.to.compareTo(merged.to) > 0 ? other.to : merged.to,
                    Math.max(merged.used, other.used));
        }
        add(merged);
    }

    private void add(Gap gap) {
        if (gap.from.compareTo(gap.to) < 0) {
            byStart.put(gap.from, gap);
            bytes += gap.sizeBytes();
        }
        fit();
    }

    private void fit() {
        while (bytes > mostBytes) {
            forgetOlderHalf();
        }
    }

    private void forgetOlderHalf() {
        long[] ages = byStart.values().stream().mapToLong(Gap::used).sorted().toArray();
        long median = ages[(ages.length - 1) / 2];
        byStart.values().stream().filter(gap -> gap.used <= median).toList().forEach(this::remove);
    }

    private void remove(Gap gap) {
        byStart.remove(gap.from);
        bytes -= gap.sizeBytes();
    }

    private static @Nullable Gap gapOf(Map.@Nullable Entry<Bytes, Gap> entry) {
        return entry == null ? null : entry.getValue();
    }
}
