package io.dotkv.storage.collection;

import io.dotkv.kernel.Bytes;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The entries of an {@link OrderIndex} that directly follow its cached first or last entry, seen from that end. They
 * are read while the end is popped again and again, so that many pops share one cursor of the engine.
 */
final class EntriesAhead {
    private static final int LEAST_POPS = 4;
    private static final int MAX_ENTRIES = 16;

    /** What one entry at each end of all cached indexes of a replica takes. */
    private static final int BYTES_OF_ONE_EACH = 3 << 10;

    /** The digests by order, the nearest first. */
    private final TreeMap<Bytes, Bytes> entries;

    private int pops;

    EntriesAhead(Comparator<Bytes> nearestFirst) {
        this.entries = new TreeMap<>(nearestFirst);
    }

    /**
     * How many entries are worth reading: no more than were popped since the last were dropped.
     *
     * @param limitBytes for the entries ahead in all indexes of the replica
     */
    int wanted(long limitBytes) {
        long entryCount = Math.min(pops, limitBytes / BYTES_OF_ONE_EACH);
        return entryCount < LEAST_POPS ? 0 : (int) entryCount;
    }

    /** A walk from the end has found its next entry. */
    void read(Bytes order, Bytes digest) {
        entries.put(order, digest);
    }

    void added(Bytes order) {
        if (entries.ceilingKey(order) != null) {
            drop();
        }
    }

    void removed(Bytes order) {
        entries.remove(order);
    }

    /** The end has been removed. Takes out the order and digest of the new end; null if that is not known. */
    Map.@Nullable Entry<Bytes, Bytes> popped() {
        pops = Math.min(pops + 1, MAX_ENTRIES);
        return entries.pollFirstEntry();
    }

    void drop() {
        entries.clear();
        pops = 0;
    }
}
