package io.dotkv.storage.cache;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.storage.api.ScanRange;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.collection.CollectionBytes;
import io.dotkv.storage.replica.store.PartitionStore;
import io.dotkv.storage.replica.store.RowFinder;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One walk over the live keys of a database in some partitions, in bounded steps. It needs no snapshot, since an
 * eviction checks the version of its key again. Damaged rows are left to the scrub. One thread at a time.
 */
final class CacheWalk {
    private static final int STEP_ROWS = 8_192;
    private static final long STEP_BYTES = 16 << 20;

    /** Opening a cursor costs about as much as reading so many rows. */
    private static final int CURSOR_ROWS = 32;

    private final View view;
    private final Bytes prefix;
    private final Deque<PartitionId> left;
    private Bytes after = Bytes.EMPTY;
    private int rows;
    private long readBytes;

    /**
     * @param bytes about what the key takes, with its element rows
     * @param followsAGap see {@link FarGaps}
     */
    record CachedKey(PartitionId partition, Key key, List<Leaf> leaves, long bytes, boolean followsAGap) {}

    CacheWalk(View view, int database, List<PartitionId> partitions) {
        this.view = view;
        this.prefix = DatabaseKeys.prefix(database);
        this.left = new ArrayDeque<>(partitions);
    }

    /** Shows the next keys while the visitor wants more, and returns whether the walk has ended. */
    boolean step(long nowMillis, FarGaps gaps, Predicate<CachedKey> visitor) {
        rows = 0;
        readBytes = 0;
        while (!left.isEmpty() && rows < STEP_ROWS && finishes(left.getFirst(), nowMillis, gaps, visitor)) {
            left.removeFirst();
            after = Bytes.EMPTY;
            rows += CURSOR_ROWS;
        }
        return left.isEmpty();
    }

    private boolean finishes(PartitionId partition, long nowMillis, FarGaps gaps, Predicate<CachedKey> visitor) {
        Predicate<Leaf> followsAGap = gaps.in(partition);
        try (RowFinder finder = new RowFinder(view, partition, after, prefix, ScanRange.ALL)) {
            for (Key key = finder.next(); key != null; key = finder.next()) {
                after = key.bytes();
                CachedKey found = read(partition, key, finder.encodedRow(), nowMillis, followsAGap);
                if ((found != null && !visitor.test(found)) || rows >= STEP_ROWS || readBytes >= STEP_BYTES) {
                    return false;
                }
            }
            return true;
        } catch (DamagedDataException e) {
            return true;
        }
    }

    private @Nullable CachedKey read(
            PartitionId partition, Key key, byte[] encoded, long nowMillis, Predicate<Leaf> followsAGap) {
        rows++;
        readBytes += encoded.length;
        try {
            List<Leaf> leaves = Encoding.decodeRow(encoded).liveAt(nowMillis).leaves();
            long bytes = (long) key.bytes().length() + encoded.length;
            EnumSet<Kind> seen = EnumSet.noneOf(Kind.class);
            boolean isAfterGap = false;
            for (Leaf leaf : leaves) {
                isAfterGap |= followsAGap.test(leaf);
                Kind kind = LargeCollections.headOf(leaf);
                if (kind != null && seen.add(kind)) {
                    rows += CURSOR_ROWS;
                    bytes += CollectionBytes.estimate(view, new PartitionStore(partition), new ElementRows(key, kind));
                }
            }
            return leaves.isEmpty() ? null : new CachedKey(partition, key, leaves, bytes, isAfterGap);
        } catch (MalformedException e) {
            return null;
        }
    }
}
