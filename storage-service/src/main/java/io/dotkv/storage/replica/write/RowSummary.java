package io.dotkv.storage.replica.write;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All that a put needs to know of a plain row: one that is absent, or has one plain value that was never renewed and no
 * residual context.
 *
 * @param dot of the value; null for an absent row
 * @param time of the value
 * @param expiresMillis when the value expires; 0 for never
 * @param valueBytes the length of the value
 */
public record RowSummary(@Nullable Dot dot, HybridTime time, long expiresMillis, int valueBytes) {
    static final RowSummary ABSENT = new RowSummary(null, HybridTime.ZERO, 0, 0);

    /** Of a stored row; null if it is not plain. */
    static @Nullable RowSummary of(Row row) {
        if (!row.context().isEmpty() || row.leaves().size() > 1) {
            return null;
        }
        if (row.leaves().isEmpty()) {
            return ABSENT;
        }
        Leaf leaf = row.leaves().getFirst();
        return leaf.path().isEmpty() && leaf.renewal() == null
                ? new RowSummary(
                        leaf.dot(),
                        leaf.time(),
                        leaf.expiresMillis(),
                        leaf.payload().length())
                : null;
    }

    /** A row with the same dot and expiry, but without the value and its time. */
    public Row outline() {
        return dot == null
                ? Row.EMPTY
                : new Row(
                        List.of(new Leaf(dot, Bytes.EMPTY, HybridTime.ofMillis(0), Bytes.EMPTY, expiresMillis)),
                        DotSet.EMPTY);
    }

    /** Whether a reader is shown a value at this wall time. */
    boolean isLiveAt(long wallMillis) {
        return dot != null && (expiresMillis == 0 || expiresMillis > wallMillis);
    }
}
