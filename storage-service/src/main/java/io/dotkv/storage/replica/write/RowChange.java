package io.dotkv.storage.replica.write;

import io.dotkv.kernel.Row;
import org.jspecify.annotations.Nullable;

/**
 * What a batch does to a row.
 *
 * @param before the row in the engine; null when it was not read
 * @param wasMarked whether the engine has a mark for its residual context
 * @param after what it will be
 */
public record RowChange(@Nullable Row before, boolean wasMarked, Row after) {
    RowChange to(Row later) {
        return new RowChange(before, wasMarked, later);
    }
}
