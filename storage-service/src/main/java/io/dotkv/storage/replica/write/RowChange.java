package io.dotkv.storage.replica.write;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.storage.replica.store.ExpiryIndex;
import org.jspecify.annotations.Nullable;

/**
 * What a batch does to a row.
 *
 * @param before the row in the engine; null when it was not read
 * @param summary of a row that was not read, if it is known
 * @param wasMarked whether the engine has a mark for its residual context
 * @param after what it will be
 */
public record RowChange(@Nullable Row before, @Nullable RowSummary summary, boolean wasMarked, Row after) {
    RowChange to(Row later) {
        return new RowChange(before, summary, wasMarked, later);
    }

    /** When something was due in the old row; 0 for never, or if that is not known. */
    long dueBeforeMillis(Key key) {
        if (before != null) {
            return ExpiryIndex.dueMillis(key, before);
        }
        return summary == null ? 0 : ExpiryIndex.dueMillis(summary.expiresMillis());
    }

    /** The size of the old values, if no value is left and they are known. */
    long freedBytes() {
        if (!after.leaves().isEmpty()) {
            return 0;
        }
        return before != null ? Leaf.sizeBytes(before.leaves()) : summary == null ? 0 : summary.valueBytes();
    }
}
