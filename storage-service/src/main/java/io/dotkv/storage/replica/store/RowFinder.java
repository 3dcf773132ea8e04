package io.dotkv.storage.replica.store;

import com.google.common.collect.Comparators;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.storage.ScanRange;
import io.dotkv.storage.engine.Cursor;
import io.dotkv.storage.engine.View;
import java.util.Arrays;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * Finds rows of many partitions in one view. A single cursor goes from partition to partition, so that the blocks that
 * it holds do not grow with the number of partitions: a block is as large as the largest row in it. One thread; close
 * it.
 */
public final class RowFinder implements AutoCloseable {
    private static final Comparator<byte[]> ORDER = Arrays::compareUnsigned;
    private static final byte[] FIRST = new byte[0];
    private static final byte[] BEHIND_ALL = {(byte) 0xff, (byte) 0xff, (byte) 0xff};

    private final Cursor cursor;
    private byte @Nullable [] at;

    public RowFinder(View view) {
        cursor = view.scan(FIRST, BEHIND_ALL);
    }

    /**
     * The next key of a scan in a partition, or null. One seek skips all reserved keys, unless the prefix is reserved.
     *
     * @param after the previous key of the scan; empty for none
     */
    public @Nullable Key next(PartitionId partition, Bytes after, Bytes prefix, ScanRange range) {
        PartitionStore store = new PartitionStore(partition);
        EngineKeys keys = store.keys();
        byte[] low = Comparators.max(keys.row(prefix), keys.row(range.start()), ORDER);
        byte[] high = range.end().isEmpty()
                ? store.rowsEnd(prefix)
                : Comparators.min(store.rowsEnd(prefix), keys.row(range.end()), ORDER);
        boolean found = range.isReverse()
                ? cursor.seekBefore(after.isEmpty() ? high : Comparators.min(high, keys.row(after), ORDER))
                : moveBehind(keys.row(after), low);
        Key key = keyWithin(found, low, high);
        if (key == null || !key.isReserved() || prefix.startsWith(Key.RESERVED)) {
            return key;
        }
        found = range.isReverse()
                ? cursor.seekBefore(keys.row(Key.RESERVED))
                : cursor.seek(store.rowsEnd(Key.RESERVED));
        return keyWithin(found, low, high);
    }

    private boolean moveBehind(byte[] place, byte[] low) {
        if (ORDER.compare(place, low) < 0) {
            return cursor.seek(low);
        }
        return Arrays.equals(place, at) ? cursor.next() : cursor.seek(Arrays.copyOf(place, place.length + 1));
    }

    /** The row of a key that was found, with its residual context. */
    public Row row(PartitionId partition, Key key) throws DamagedRowException {
        byte[] place = new EngineKeys(partition).row(key);
        if (!Arrays.equals(place, at)) {
            boolean found = cursor.seek(place);
            at = found ? cursor.key() : null;
        }
        return Arrays.equals(place, at) ? PartitionStore.decode(key, cursor.value()) : Row.EMPTY;
    }

    private @Nullable Key keyWithin(boolean found, byte[] low, byte[] high) {
        at = found ? cursor.key() : null;
        return at != null && ORDER.compare(at, low) >= 0 && ORDER.compare(at, high) < 0 ? EngineKeys.keyOf(at) : null;
    }

    @Override
    public void close() {
        cursor.close();
    }
}
