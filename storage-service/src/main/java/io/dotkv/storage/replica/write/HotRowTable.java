package io.dotkv.storage.replica.write;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The decoded rows that the replicas of one shard have used last, within a number of bytes. Each replica sees its own
 * rows through {@link HotRows}.
 *
 * <p>One thread, the shard's.
 */
public final class HotRowTable {
    /** Each young collection of the heap copies the table, so a larger one would cost more than it saves. */
    private static final long MOST_BYTES = 1 << 20;

    /** One row takes at most this part of the table. */
    private static final int FEWEST_ROWS = 8;

    private static final int ENTRY_BYTES = 192;
    private static final int LEAF_BYTES = 208;

    /** A row is hot after this many reads, unless another key has taken its place in {@link #reads} in between. */
    private static final int HOT_READS = 3;

    private static final int READ_BITS = 2;
    private static final int READ_MASK = (1 << READ_BITS) - 1;
    private static final int PLACE_BITS = 10;

    private final long limitBytes;
    private final LinkedHashMap<Key, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

    /** For some keys that were read from the engine: the hash, and in the lowest bits the number of reads. */
    private final int[] reads = new int[1 << PLACE_BITS];

    private long bytes;

    /** Stands for a replica until that forgets its rows. The entries of an old owner are never found again. */
    static final class Owner {}

    private record Entry(Owner owner, Row row, long bytes) {}

    public HotRowTable(long limitBytes) {
        this.limitBytes = Math.min(limitBytes, MOST_BYTES);
    }

    /** About how much memory the rows hold. */
    public long sizeBytes() {
        return bytes;
    }

    @Nullable
    Row get(Owner owner, Key key) {
        Entry entry = entries.get(key);
        return entry != null && entry.owner.equals(owner) ? entry.row : null;
    }

    /** Counts a read from the engine, and returns whether the key is hot. */
    boolean countRead(Key key) {
        int hash = key.hashCode() * 0x9E3779B9;
        int place = hash >>> (Integer.SIZE - PLACE_BITS);
        int mark = hash << READ_BITS;
        int count = (reads[place] & ~READ_MASK) == mark ? (reads[place] & READ_MASK) + 1 : 1;
        reads[place] = mark | (count % HOT_READS);
        return count == HOT_READS;
    }

    /** A row that is too large, or has a residual context, whose size has no bound, only removes the old entry. */
    void put(Owner owner, Key key, Row row) {
        long size = ENTRY_BYTES
                + key.bytes().length()
                + Leaf.sizeBytes(row.leaves())
                + (long) LEAF_BYTES * row.leaves().size();
        boolean isKept = size <= limitBytes / FEWEST_ROWS && row.context().isEmpty();
        Entry old = isKept ? entries.put(key, new Entry(owner, row, size)) : entries.remove(key);
        bytes += (isKept ? size : 0) - (old == null ? 0 : old.bytes);
        while (bytes > limitBytes) {
            bytes -= entries.pollFirstEntry().getValue().bytes;
        }
    }
}
