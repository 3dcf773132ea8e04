package io.dotkv.storage.replica.store;

import com.google.common.collect.Comparators;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.ScanRange;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.View;
import java.util.Arrays;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * Walks the rows of one partition that a scan selects, in its order. The engine gets both bounds, so it skips no
 * deleted keys outside of them. One seek skips all reserved keys, unless the prefix is reserved.
 *
 * <p>One thread. Close it soon: it holds blocks, and a block is as large as the largest row in it.
 */
public final class RowFinder implements AutoCloseable {
    private static final Comparator<byte[]> ORDER = Arrays::compareUnsigned;

    private final PartitionStore store;
    private final boolean isReverse;
    private final boolean skipsReserved;
    private final byte[] low;
    private final Cursor cursor;

    /** The rows that a reverse walk has not passed are below this. */
    private byte[] high;

    /** @param after the previous key of the scan; empty for none */
    public RowFinder(View view, PartitionId partition, Bytes after, Bytes prefix, ScanRange range) {
        store = new PartitionStore(partition);
        isReverse = range.isReverse();
        skipsReserved = !prefix.startsWith(Key.RESERVED);
        low = Comparators.max(
                store.rowsStart(isReverse ? Bytes.EMPTY : after, prefix),
                store.keys().row(range.start()),
                ORDER);
        high = below(below(store.rowsEnd(prefix), range.end()), isReverse ? after : Bytes.EMPTY);
        cursor = view.scan(low, high);
    }

    private byte[] below(byte[] place, Bytes key) {
        return key.isEmpty() ? place : Comparators.min(place, store.keys().row(key), ORDER);
    }

    /** Moves to the next row and returns its key. Null is the end; do not call it again then. */
    public @Nullable Key next() {
        Key key = keyIf(isReverse ? seekBefore(high) : cursor.next());
        if (key == null || !key.isReserved() || !skipsReserved) {
            return key;
        }
        return keyIf(isReverse ? seekBefore(store.keys().row(Key.RESERVED)) : cursor.seek(store.rowsEnd(Key.RESERVED)));
    }

    private boolean seekBefore(byte[] place) {
        return ORDER.compare(low, place) < 0 && cursor.seekBefore(place);
    }

    private @Nullable Key keyIf(boolean found) {
        if (!found) {
            return null;
        }
        high = cursor.key();
        return EngineKeys.keyOf(high);
    }

    /** The current row, as {@link PartitionStore#decode} takes it. */
    public byte[] encodedRow() {
        return cursor.value();
    }

    @Override
    public void close() {
        cursor.close();
    }
}
