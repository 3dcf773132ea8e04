package io.dotkv.engine.journal.table;

import io.dotkv.storage.api.engine.RebuildKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** The keys and range tombstones of a memtable, by {@link KeyGroup}. One thread adds; any thread reads. */
final class KeyGroups {
    private static final int RECENT_BITS = 12;
    private static final int SPREAD = 0x9e3779b9;

    private final Entries entries;
    private final ConcurrentNavigableMap<Integer, KeyGroup> groups = new ConcurrentSkipListMap<>();

    /** Spares the writer the search. */
    private final @Nullable KeyGroup[] recent = new KeyGroup[1 << RECENT_BITS];

    /** Tombstones that span groups, as those of whole partitions. */
    private volatile @Nullable RangeTombstone wide;

    /** A bit for each kind of key, modulo 64, of which a group has tombstones. Rows have none, and skip the search. */
    private volatile long kindsWithTombstones;

    KeyGroups(Entries entries) {
        this.entries = entries;
    }

    /** For the writer. */
    KeyGroup of(int prefix) {
        int place = (prefix * SPREAD) >>> (Integer.SIZE - RECENT_BITS);
        KeyGroup group = recent[place];
        if (group == null || group.prefix() != prefix) {
            group = groups.computeIfAbsent(prefix, _ -> new KeyGroup(prefix, entries));
            recent[place] = group;
        }
        return group;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate")
    void deleteRange(byte[] from, byte[] to, int address) {
        int prefix = RebuildKeys.prefixOf(from);
        if (prefix == RebuildKeys.prefixOf(to)) {
            of(prefix).deleteRange(from, to, address);
            kindsWithTombstones |= 1L << prefix;
        } else {
            wide = new RangeTombstone(from, to, address, wide);
        }
    }

    /** Whether a range tombstone between two addresses deletes the key. */
    boolean isDeleted(byte[] key, int above, int below) {
        int prefix = RebuildKeys.prefixOf(key);
        KeyGroup group = (kindsWithTombstones >>> prefix & 1) == 0 ? null : groups.get(prefix);
        return (group != null && RangeTombstone.deletes(group.tombstones(), key, above, below))
                || RangeTombstone.deletes(wide, key, above, below);
    }

    /** In order, those that can have keys of a range that is not empty. */
    Collection<KeyGroup> within(byte[] from, byte[] to) {
        int last = RebuildKeys.prefixOf(to);
        // A group begins with its three bytes, unless a shorter key was filled with zeros.
        boolean endsBefore = to.length == 3 && to[2] != 0;
        return groups.subMap(RebuildKeys.prefixOf(from), true, last, !endsBefore)
                .values();
    }

    /** The tombstones below an address that overlap a range, of which these are the groups. */
    DeletedRanges deletedWithin(Collection<KeyGroup> within, byte[] from, byte[] to, int below) {
        List<RangeTombstone> found = new ArrayList<>();
        collect(wide, from, to, below, found);
        within.forEach(group -> collect(group.tombstones(), from, to, below, found));
        return new DeletedRanges(found);
    }

    private static void collect(
            @Nullable RangeTombstone newest, byte[] from, byte[] to, int below, List<RangeTombstone> found) {
        for (RangeTombstone each = newest; each != null; each = each.older()) {
            if (each.address() < below
                    && Arrays.compareUnsigned(each.from(), to) < 0
                    && Arrays.compareUnsigned(from, each.to()) < 0) {
                found.add(each);
            }
        }
    }
}
