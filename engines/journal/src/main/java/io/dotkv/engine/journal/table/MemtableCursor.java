package io.dotkv.engine.journal.table;

import io.dotkv.storage.api.engine.RebuildKeys;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Walks the keys of some groups in a state of a memtable, deleted keys too. A group is sorted when the walk gets there.
 * Each move returns the key, or null at the end. One thread.
 */
final class MemtableCursor {
    private final Memtable table;
    private final int state;
    private final List<KeyGroup> groups;
    private final DeletedRanges deleted;

    /** Of each group that was visited. Keys that are added later do not belong to the state. */
    private final int[] @Nullable [] sorted;

    private int group;
    private int rank;
    private int address;
    private boolean isValue;

    MemtableCursor(Memtable table, int state, List<KeyGroup> groups, DeletedRanges deleted) {
        this.table = table;
        this.state = state;
        this.groups = groups;
        this.deleted = deleted;
        this.sorted = new int[groups.size()][];
    }

    DeletedRanges deleted() {
        return deleted;
    }

    /** To the first key at or after this one. */
    byte @Nullable [] seek(byte[] key) {
        placeAt(key);
        rank--;
        return next();
    }

    /** To the last key below this one. */
    byte @Nullable [] seekBefore(byte[] key) {
        placeAt(key);
        return previous();
    }

    private void placeAt(byte[] key) {
        int prefix = RebuildKeys.prefixOf(key);
        int low = 0;
        int high = groups.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (groups.get(middle).prefix() < prefix) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        group = low;
        rank = low < groups.size() ? groups.get(low).rankOf(keysOf(low), 0, key) : 0;
    }

    byte @Nullable [] next() {
        for (; group < groups.size(); group++, rank = -1) {
            while (++rank < keysOf(group).length) {
                byte[] key = visit();
                if (key != null) {
                    return key;
                }
            }
        }
        return null;
    }

    /** Only a seek may follow when there is none. */
    byte @Nullable [] previous() {
        while (rank > 0 || group > 0) {
            if (rank == 0) {
                rank = keysOf(--group).length;
            } else {
                rank--;
                byte[] key = visit();
                if (key != null) {
                    return key;
                }
            }
        }
        return null;
    }

    /** The key at this place, unless it is newer than the state. */
    private byte @Nullable [] visit() {
        int first = keysOf(group)[rank];
        if (first >= state) {
            return null;
        }
        byte[] key = table.entries().key(first);
        address = table.entries().isSuperseded(first) ? table.find(key, state) : first;
        isValue = table.entries().isValue(address) && deleted.addressOver(key) < address;
        return key;
    }

    /** Whether the key has a value, or is deleted. */
    boolean isValue() {
        return isValue;
    }

    byte[] value() {
        return table.entries().value(address);
    }

    private int[] keysOf(int index) {
        int[] keys = sorted[index];
        if (keys == null) {
            keys = groups.get(index).sorted();
            sorted[index] = keys;
        }
        return keys;
    }
}
