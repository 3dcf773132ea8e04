package io.dotkv.storage.api;

import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import java.util.List;
import java.util.Map;

/**
 * A page of a scan.
 *
 * @param rows in the order of the scan, each row as its replica exports it; a row without leaves tells of deletions
 * @param last whether there are no further keys
 * @param covered for each partition that was scanned, the context of every key that is not among its rows: absent is
 *     not unknown
 * @param tallies in place of the rows, for {@link ScanMode#COUNT}
 */
public record RowPage(
        List<KeyedRow> rows, boolean last, Map<PartitionId, DotSet> covered, Map<PartitionId, RowTally> tallies) {
    /** A page has no more bytes than this, but for one row: two values of the usual largest size. */
    public static final int FULL_BYTES = (2 << 20) + (64 << 10);

    public RowPage(List<KeyedRow> rows, boolean last, Map<PartitionId, DotSet> covered) {
        this(rows, last, covered, Map.of());
    }

    public RowPage {
        rows = List.copyOf(rows);
    }

    /** About how much memory it holds. */
    public long sizeBytes() {
        long bytes = 0;
        for (KeyedRow row : rows) {
            bytes += row.sizeBytes();
        }
        return bytes;
    }

    /** A row with its key. */
    public record KeyedRow(Key key, Row row) {
        /** About how much memory it holds. */
        public long sizeBytes() {
            return key.bytes().length() + row.weightBytes();
        }
    }
}
