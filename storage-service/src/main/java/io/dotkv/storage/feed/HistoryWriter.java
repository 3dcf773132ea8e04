package io.dotkv.storage.feed;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.storage.api.feed.HistoryRecord;
import io.dotkv.storage.api.feed.KeyChange;
import io.dotkv.storage.api.feed.Retention;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.write.RowWriter;
import java.util.List;
import java.util.Optional;

/**
 * Records the writes that a replica coordinates in the history of their keys.
 *
 * <p>One thread, the shard's.
 */
public final class HistoryWriter {
    private final PartitionId partition;
    private final RowWriter rows;
    private final Retention retention;

    public HistoryWriter(PartitionId partition, RowWriter rows, Retention retention) {
        this.partition = partition;
        this.rows = rows;
        this.retention = retention;
    }

    public boolean keeps(Key key) {
        return retention.of(key) > 0;
    }

    /** The first dot of the next write of a key. It leaves room for the record. */
    public Dot next(Actor own, Key key) {
        return new Dot(own, rows.lastIssued(own) + (keeps(key) ? 2 : 1));
    }

    /** Stages the record of a write, if its key has a history. The write is to be staged next. */
    public Delta record(Delta write, Row before, long wallMillis, boolean isExpiry) {
        if (!keeps(write.key())) {
            return write;
        }
        Dot dot = write.events().getFirst();
        Row after = before.fill(rows.clock()).join(new Row(write.leaves(), write.context()));
        KeyChange change = new KeyChange(
                write.key(), named(write.key(), before, after, dot), Optional.of(dot), wallMillis, isExpiry);
        Delta record = new HistoryRecord(change, rows.clock())
                .delta(partition, rows.next(dot.actor()), retention.of(write.key()));
        rows.join(record, Row.EMPTY);
        return write.withHistory(record);
    }

    /** The key of an element row is a digest. So the record of a removal keeps the path, in a leaf that has expired. */
    private static Row named(Key key, Row before, Row after, Dot removal) {
        ElementRows rows = ElementRows.of(key);
        if (rows == null
                || rows.isControl(key)
                || !after.shown().leaves().isEmpty()
                || before.shown().leaves().isEmpty()) {
            return after;
        }
        Leaf removed = before.shown().leaves().getFirst();
        return new Row(List.of(new Leaf(removal, removed.path(), removed.time(), Bytes.EMPTY, 1)), after.context());
    }

    /** Whether the record of a write of this key is still to come from another replica. */
    public boolean awaits(Key key, Dot write) {
        return keeps(key) && write.counter() > 1 && !rows.clock().contains(new Dot(write.actor(), write.counter() - 1));
    }

    /** The delta of a retry, with the record of its first attempt: that must reach as many replicas. */
    public Delta repeat(Delta write) throws DamagedRowException {
        Dot first = write.events().getFirst();
        Key key = HistoryRecord.key(partition, first.actor(), first.counter() - 1);
        Row record = keeps(write.key()) ? rows.row(key) : Row.EMPTY;
        return record.leaves().isEmpty()
                ? write
                : write.withHistory(new Delta(key, record.leaves(), record.dots(), List.of()));
    }

    /**
     * Stages a row with these leaves alone, as an event with its record.
     *
     * @param leaves those that are new have the dots from the {@link #next} one on
     */
    public void rewrite(Actor own, Key key, Row row, List<Leaf> leaves, long wallMillis, boolean isExpiry) {
        List<Dot> made = leaves.stream()
                .map(Leaf::dot)
                .filter(dot -> row.leaf(dot).isEmpty())
                .toList();
        List<Dot> events = made.isEmpty() ? List.of(next(own, key)) : made;
        Delta delta = new Delta(key, leaves, row.fill(rows.clock()).context().union(DotSet.of(events)), events);
        rows.join(record(delta, row, wallMillis, isExpiry), row);
    }
}
