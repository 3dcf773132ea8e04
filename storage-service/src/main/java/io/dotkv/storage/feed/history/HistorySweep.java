package io.dotkv.storage.feed.history;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.feed.FeedPage;
import io.dotkv.storage.api.feed.FeedPosition;
import io.dotkv.storage.api.feed.HistoryRecord;
import io.dotkv.storage.api.feed.HistoryWatermark;
import io.dotkv.storage.api.feed.KeyChange;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.replica.store.PartitionStore;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Limits the size of the history of a partition. It reads new records like a consumer and groups them into segments.
 * The oldest segments enter the {@link HistoryWatermark}. Their records are deleted when all replicas have that, so no
 * replica can skip a record without telling its consumer.
 *
 * <p>One thread, the shard's, while nothing is staged.
 */
public final class HistorySweep {
    private static final FeedFilter ALL = new FeedFilter(FeedFilter.Mode.EVENTS, Bytes.EMPTY, false, true);
    private static final int SEGMENTS = 8;

    /** A larger record counts as several, because a batch holds its rows in memory. */
    private static final int ROW_BYTES = 4 << 10;

    private final PartitionStore store;
    private final View view;
    private final Writer rows;
    private final long maxBytes;
    private final Deque<Segment> segments = new ArrayDeque<>();
    private DotSet counted = DotSet.EMPTY;
    private long countedBytes;
    private DotSet excess = DotSet.EMPTY;
    private DotSet deletable = DotSet.EMPTY;

    /** Where the deletion continues; null if none is under way. */
    private @Nullable Bytes deletedUpTo;

    /** Stages events of the replica. */
    public interface Writer {
        DotSet clock();

        Dot next(Actor own);

        /** False while a write of the row may still be undone. */
        boolean mayRewrite(Key key);

        /** Replaces the leaves of a row, with the next dot. */
        void rewrite(Actor own, Key key, Row row, List<Leaf> leaves);
    }

    /** The records up to {@code end} that are not in an earlier segment. */
    private record Segment(DotSet end, long bytes) {}

    /** @param maxBytes 0 for no limit */
    public HistorySweep(PartitionStore store, View view, Writer rows, long maxBytes) {
        this.store = store;
        this.view = view;
        this.rows = rows;
        this.maxBytes = maxBytes;
    }

    /**
     * Stages a portion of about so many rows. Returns how many it looked at.
     *
     * @param isEverywhere whether all replicas have some events
     * @param onDamage is told of a damaged row, which holds the sweep up until it is repaired
     */
    public int sweep(Actor own, Predicate<DotSet> isEverywhere, int limit, Consumer<Key> onDamage) {
        if (maxBytes == 0) {
            return 0;
        }
        try {
            int spent = count(limit);
            if (deletedUpTo == null) {
                advance(own, isEverywhere);
            }
            return deletedUpTo == null ? spent : spent + delete(own, deletedUpTo, limit);
        } catch (DamagedRowException e) {
            onDamage.accept(e.key());
            return 0;
        } catch (DamagedDataException | MalformedException e) {
            // A scrub reports and repairs it.
            return 0;
        }
    }

    private int count(int limit) throws DamagedRowException, MalformedException {
        long segmentBytes = Math.ceilDiv(maxBytes, SEGMENTS);
        int spent = 0;
        while (spent < limit && !counted.containsAll(rows.clock().base())) {
            FeedPage page = new HistoryReader(store.partition(), rows.clock(), view, ALL, new FeedBudget(segmentBytes))
                    .read(FeedPosition.after(counted, 0), 0, 0);
            long bytes = page.changes().stream().mapToLong(KeyChange::sizeBytes).sum();
            counted = page.position().seen();
            countedBytes += bytes;
            spent += 1 + page.changes().size() + (int) (bytes / ROW_BYTES);
            boolean isOpen = !segments.isEmpty() && segments.getLast().bytes < segmentBytes;
            segments.add(new Segment(counted, isOpen ? segments.removeLast().bytes + bytes : bytes));
            while (countedBytes - segments.getFirst().bytes >= maxBytes) {
                Segment oldest = segments.removeFirst();
                countedBytes -= oldest.bytes;
                excess = oldest.end;
            }
        }
        return spent;
    }

    /** Once all replicas have the watermark: begins to delete what it covers, and raises it. */
    private void advance(Actor own, Predicate<DotSet> isEverywhere) throws DamagedRowException, MalformedException {
        Key key = HistoryWatermark.key(store.partition());
        Row row = store.row(view, key);
        if (!isEverywhere.test(row.dots())) {
            return;
        }
        DotSet dropped = HistoryWatermark.of(row);
        if (!deletable.containsAll(dropped)) {
            deletable = dropped;
            deletedUpTo = key.bytes();
        }
        if (!dropped.containsAll(excess)) {
            rows.rewrite(own, key, row, List.of(HistoryWatermark.leaf(rows.next(own), dropped.union(excess))));
        }
    }

    private int delete(Actor own, Bytes after, int limit) throws DamagedRowException {
        int spent = 0;
        try (Cursor records = store.rows(view, after, HistoryRecord.prefix(store.partition()))) {
            boolean found = records.next();
            while (found && spent < limit) {
                Key key = EngineKeys.keyOf(records.key());
                Dot dot = HistoryRecord.dotOf(key);
                if (deletable.contains(dot) && !rows.mayRewrite(key)) {
                    return spent;
                }
                deletedUpTo = key.bytes();
                if (deletable.contains(dot)) {
                    Row row = PartitionStore.decode(key, records.value());
                    rows.rewrite(own, key, row, List.of());
                    spent += 1 + (int) (row.weightBytes() / ROW_BYTES);
                    found = records.next();
                } else {
                    found = records.seek(
                            store.keys().row(HistoryRecord.key(store.partition(), dot.actor(), Long.MAX_VALUE)));
                }
            }
            deletedUpTo = found ? deletedUpTo : null;
        }
        return spent;
    }
}
