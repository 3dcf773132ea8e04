package io.dotkv.storage.api.feed;

import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import java.util.Optional;

/**
 * A change of a key.
 *
 * @param row the state of the key after it, as a replica exports it
 * @param dot its event; empty in a snapshot
 * @param wallMillis when it was made; 0 unless it is from the history
 * @param isExpiry whether values have expired, and nothing was written
 */
public record KeyChange(Key key, Row row, Optional<Dot> dot, long wallMillis, boolean isExpiry) {
    public long sizeBytes() {
        return key.bytes().length() + row.weightBytes();
    }
}
