package io.dotkv.engine.memory;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys of a range in order, as an epoch has them. It sorts one leaf at a time, and reads only the keys that
 * it comes to. The caller keeps the epoch entered. One thread at a time.
 */
final class RangeReader {
    private static final Comparator<Found> BY_KEY = (one, other) -> Arrays.compareUnsigned(one.key, other.key);

    /** An estimate reads every key of so many leaves, and of the others a few. */
    private static final int EXACT_LEAVES = 8;

    private static final int SAMPLES = 4;

    /** A key, its id and the address of its record. */
    @SuppressWarnings("ArrayRecordComponent") // It is never compared as a whole.
    record Found(byte[] key, int id, long record) {}

    private final Structure map;
    private final Epoch epoch;
    private final byte[] from;
    private final byte[] to;

    private @Nullable IndexLeaf leaf;
    private long[] entries = {};
    private int nextEntry;
    private Iterator<Found> ties = Collections.emptyIterator();

    /** Smaller keys are passed over: those before the sought one, and those of a merged leaf that came already. */
    private byte[] least;

    /** Where to go on behind the entries; null at the end. */
    private byte @Nullable [] rest;

    RangeReader(Structure map, Epoch epoch, byte[] from, byte[] to) {
        this.map = map;
        this.epoch = epoch;
        this.from = from;
        this.to = to;
        this.least = from;
        this.rest = from;
    }

    /** The next key; null at the end. */
    @Nullable
    Found next() {
        while (true) {
            if (ties.hasNext()) {
                Found found = ties.next();
                if (!isBelow(found.key, to)) {
                    goOnAt(null);
                } else if (!isBelow(found.key, least)) {
                    return found;
                }
            } else if (nextEntry < entries.length) {
                int end = IndexLeaf.endOfTies(entries, nextEntry);
                ties = visible(entries, nextEntry, end).iterator();
                nextEntry = end;
            } else if (rest != null && isBelow(rest, to)) {
                enter(rest);
            } else {
                return null;
            }
        }
    }

    /** The first key at or after this one. */
    @Nullable
    Found seek(byte[] key) {
        goOnAt(isBelow(key, from) ? from : key);
        return next();
    }

    /** The last key below this one. */
    @Nullable
    Found seekBefore(byte[] key) {
        byte[] bound = isBelow(key, to) ? key : to;
        for (IndexLeaf each; isBelow(from, bound) && (each = map.order.leafBefore(bound)) != null; bound = each.low) {
            Found found = lastBelow(each, bound);
            if (found != null) {
                return seek(isBelow(found.key, from) ? to : found.key);
            }
        }
        return seek(to);
    }

    private @Nullable Found lastBelow(IndexLeaf each, byte[] bound) {
        long[] sorted = each.sortedEntries();
        int end = position(sorted, IndexLeaf.entry(IndexLeaf.abbreviate(bound, each.prefix), Integer.MAX_VALUE));
        while (end > 0) {
            int start = IndexLeaf.startOfTies(sorted, end - 1);
            for (Found found : visible(sorted, start, end).reversed()) {
                if (isBelow(found.key, bound)) {
                    return found;
                }
            }
            end = start;
        }
        return null;
    }

    /** About how many bytes the keys and values of the range have. */
    long estimateBytes() {
        long bytes = 0;
        byte[] start = from;
        IndexLeaf each;
        for (int seen = 0; start != null && isBelow(start, to) && (each = map.order.leafOf(start)) != null; seen++) {
            if (seen >= EXACT_LEAVES && !each.endsAfter(to)) {
                bytes += sampleBytes(each.entries());
            } else {
                long[] all = each.entries();
                for (Found found : visible(all, 0, all.length)) {
                    bytes += !isBelow(found.key, start) && isBelow(found.key, to) ? map.records.bytes(found.record) : 0;
                }
            }
            start = each.high;
        }
        return bytes;
    }

    private long sampleBytes(long[] all) {
        long bytes = 0;
        for (int sample = 0; sample < SAMPLES && all.length > 0; sample++) {
            long record = map.versions.visible(IndexLeaf.idOf(all[all.length * sample / SAMPLES]), epoch);
            bytes += record == Pages.NONE ? 0 : map.records.bytes(record);
        }
        return bytes * all.length / SAMPLES;
    }

    private void goOnAt(byte @Nullable [] key) {
        ties = Collections.emptyIterator();
        nextEntry = entries.length;
        rest = key;
    }

    private void enter(byte[] key) {
        IndexLeaf entered = leaf;
        if (entered == null || isBelow(key, entered.low) || !entered.endsAfter(key)) {
            entered = map.order.leafOf(key);
            if (entered == null) {
                goOnAt(null);
                return;
            }
            leaf = entered;
            entries = entered.sortedEntries();
        }
        nextEntry = position(entries, IndexLeaf.entry(IndexLeaf.abbreviate(key, entered.prefix), Versions.NO_ID));
        least = key;
        rest = entered.high;
    }

    /** Where an entry would be that no key has. */
    private static int position(long[] sorted, long entry) {
        return -Arrays.binarySearch(sorted, entry) - 1;
    }

    private List<Found> visible(long[] all, int start, int end) {
        List<Found> visible = new ArrayList<>(end - start);
        for (int index = start; index < end; index++) {
            int id = IndexLeaf.idOf(all[index]);
            long record = map.versions.visible(id, epoch);
            if (record != Pages.NONE) {
                visible.add(new Found(map.records.key(record), id, record));
            }
        }
        visible.sort(BY_KEY);
        return visible;
    }

    private static boolean isBelow(byte[] key, byte[] other) {
        return Arrays.compareUnsigned(key, other) < 0;
    }
}
