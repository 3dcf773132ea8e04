package io.dotkv.replication.coordinate;

import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.storage.api.Partitioning;
import io.dotkv.storage.api.RowPage;
import io.dotkv.storage.api.RowPage.KeyedRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Joins pages whose rows ascend by partition and then by key. Absent rows and the horizon are treated as in
 * {@link ScanMerge}. One thread at a time.
 */
final class WalkMerge {
    private final Partitioning partitioning;
    private final List<PageFront> fronts = new ArrayList<>();

    WalkMerge(Partitioning partitioning, List<RowPage> pages) {
        this.partitioning = partitioning;
        pages.forEach(page -> fronts.add(new PageFront(page)));
    }

    /** The next joined row; null at the horizon. */
    @Nullable
    KeyedRow next() {
        PageFront least = null;
        for (PageFront front : fronts) {
            if (front.hasRow()) {
                least = least == null || front.precedes(least) ? front : least;
            } else if (!front.page.last()) {
                return null;
            }
        }
        if (least == null) {
            return null;
        }
        Key key = least.key();
        PartitionId partition = least.partition;
        Row joined = null;
        for (PageFront front : fronts) {
            Row row = front.take(partition, key);
            joined = row == null ? joined : joined == null ? row : joined.join(row);
        }
        return new KeyedRow(key, Objects.requireNonNull(joined));
    }

    /** Whether all rows were taken, and no storage has more in the partitions that it was asked for. */
    boolean isComplete() {
        return fronts.stream().allMatch(front -> !front.hasRow() && front.page.last());
    }

    /** The first row of a page that was not taken yet. */
    private final class PageFront {
        private final RowPage page;
        private int index = -1;
        private PartitionId partition = new PartitionId(0);

        PageFront(RowPage page) {
            this.page = page;
            advance();
        }

        private void advance() {
            index++;
            partition = hasRow() ? partitioning.partitionOf(key()) : partition;
        }

        boolean hasRow() {
            return index < page.rows().size();
        }

        Key key() {
            return page.rows().get(index).key();
        }

        boolean precedes(PageFront other) {
            int order = partition.compareTo(other.partition);
            return (order != 0 ? order : key().compareTo(other.key())) < 0;
        }

        /** What the storage knows of a key; null if it was not asked for its partition. */
        @Nullable
        Row take(PartitionId ofKey, Key key) {
            if (hasRow() && key().equals(key)) {
                Row row = page.rows().get(index).row();
                advance();
                return row;
            }
            DotSet covered = page.covered().get(ofKey);
            return covered == null ? null : new Row(List.of(), covered);
        }
    }
}
