package io.dotkv.engine.journal.table;

import static io.dotkv.storage.api.engine.RebuildKeys.prefixOf;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a memtable that share their first three bytes, which are the partition and the kind. The writer only
 * appends; a reader sorts the keys that came since the last one did, and leaves the result for the next.
 *
 * <p>One thread adds; any thread reads.
 */
final class KeyGroup {
    private static final int PREFIX_BYTES = 3;
    private static final VarHandle COUNT = countHandle();

    private final int prefix;
    private final Entries entries;

    /** The address of the first entry of each key. */
    private volatile int[] added = new int[4];

    private int count;
    private volatile int[] sorted = {};
    private volatile @Nullable RangeTombstone tombstones;

    /** Read without synchronization, as an estimate. */
    private int sizeBytes;

    KeyGroup(int prefix, Entries entries) {
        this.prefix = prefix;
        this.entries = entries;
    }

    int prefix() {
        return prefix;
    }

    /** About how many bytes its keys have with their values. */
    int sizeBytes() {
        return sizeBytes;
    }

    /** Adds a new key by its first entry. */
    void add(int address, int entryBytes) {
        if (count == added.length) {
            added = Arrays.copyOf(added, 2 * count);
        }
        added[count] = address;
        sizeBytes += entryBytes;
        COUNT.setRelease(this, count + 1);
    }

    /** Adds the deletion of a range that lies within the group. */
    void deleteRange(byte[] from, byte[] to, int address) {
        tombstones = new RangeTombstone(from, to, address, tombstones);
    }

    /** The newest one. */
    @Nullable
    RangeTombstone tombstones() {
        return tombstones;
    }

    /** About how many bytes its keys from the first, inclusive, to the second, exclusive, have with their values. */
    long bytesWithin(byte[] from, byte[] to) {
        boolean hasFirst = prefixOf(from) < prefix || from.length <= PREFIX_BYTES;
        if (prefixOf(to) > prefix && hasFirst) {
            return sizeBytes;
        }
        int[] keys = sorted();
        return (long) sizeBytes * (rankOf(keys, 0, to) - rankOf(keys, 0, from)) / Math.max(1, keys.length);
    }

    /** An entry of each key, in the order of the keys. Never changed. */
    int[] sorted() {
        int[] known = sorted;
        int present = (int) COUNT.getAcquire(this);
        if (known.length >= present) {
            return known;
        }
        int[] addresses = added;
        NewKey[] news = new NewKey[present - known.length];
        for (int index = 0; index < news.length; index++) {
            int address = addresses[known.length + index];
            news[index] = new NewKey(entries.key(address), address);
        }
        Arrays.sort(news, (left, right) -> Arrays.compareUnsigned(left.key, right.key));
        int[] all = merge(known, news);
        // Of readers that race any may win: the next one sorts what that has not seen.
        sorted = all;
        return all;
    }

    private int[] merge(int[] known, NewKey[] news) {
        int[] all = new int[known.length + news.length];
        int taken = 0;
        for (int index = 0; index < news.length; index++) {
            int rank = rankOf(known, taken, news[index].key);
            System.arraycopy(known, taken, all, taken + index, rank - taken);
            all[rank + index] = news[index].address;
            taken = rank;
        }
        System.arraycopy(known, taken, all, taken + news.length, known.length - taken);
        return all;
    }

    /** How many of the sorted keys are below this one, when it is known that so many are at least. */
    int rankOf(int[] keys, int atLeast, byte[] key) {
        int low = atLeast;
        int high = keys.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (entries.compareKey(keys[middle], key, 0, key.length) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private static VarHandle countHandle() {
        try {
            return MethodHandles.lookup().findVarHandle(KeyGroup.class, "count", int.class);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }

    @SuppressWarnings("ArrayRecordComponent")
    private record NewKey(byte[] key, int address) {}
}
