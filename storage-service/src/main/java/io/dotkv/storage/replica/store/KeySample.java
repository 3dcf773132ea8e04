package io.dotkv.storage.replica.store;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.ScanRange;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.RebuildKeys;
import io.dotkv.storage.api.strict.KeySpace;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * The number of keys in some partitions; a group of strict keys counts as one. Few keys are counted exactly. Of many, a
 * bounded sample is counted, and scaled by its share of the partitions. Its share of the bytes counts instead if the
 * keys are not spread evenly.
 *
 * @param rowsRead the work that it took
 */
public record KeySample(long keys, long rowsRead) {
    static final int MAX_ROWS = 20_000;
    private static final int MAX_BYTES = 4 << 20;

    /** Fewer rows in whole partitions say less than their share of the bytes. */
    private static final int SIGNIFICANT_ROWS = 1_000;

    /** An engine may keep such rows apart from their keys, and then cannot measure a range of a few. */
    private static final int LARGE_ROW_BYTES = 16 << 10;

    /** The estimates by partitions and by bytes differ by this factor only if the keys are not spread evenly. */
    private static final double UNEVEN = 1.5;

    /** Reads the disk. */
    public static KeySample of(Engine engine, List<PartitionId> partitions) {
        return Stream.of(Bytes.EMPTY, KeySpace.KEYS.prefix(), DatabaseKeys.PREFIX)
                .map(prefix -> of(engine, partitions, prefix, (_, _) -> {}))
                .reduce(
                        new KeySample(0, 0),
                        (sum, more) -> new KeySample(sum.keys + more.keys, sum.rowsRead + more.rowsRead));
    }

    /** @param sampled is given each row that is read */
    static KeySample of(Engine engine, List<PartitionId> partitions, Bytes prefix, BiConsumer<Key, byte[]> sampled) {
        long rows = 0;
        long bytes = 0;
        for (int whole = 0; whole < partitions.size(); whole++) {
            long rowsOfWhole = rows;
            try (RowFinder finder = new RowFinder(engine, partitions.get(whole), Bytes.EMPTY, prefix, ScanRange.ALL)) {
                for (Key key = finder.next(); key != null; key = finder.next(), rows++) {
                    if (rows >= MAX_ROWS || bytes >= MAX_BYTES) {
                        double keys = bytes / rows >= LARGE_ROW_BYTES
                                ? rows
                                        / shareOfLargeRows(
                                                engine,
                                                bytes,
                                                partitions.get(whole),
                                                occupied(engine, partitions, prefix))
                                : rows / shareOfBytes(engine, partitions, prefix, whole, key);
                        if (rowsOfWhole >= SIGNIFICANT_ROWS) {
                            double ifEven = (double) rowsOfWhole * partitions.size() / whole;
                            keys = ifEven < UNEVEN * keys && keys < UNEVEN * ifEven ? ifEven : keys;
                        }
                        return new KeySample(Math.round(keys), MAX_ROWS);
                    }
                    byte[] row = finder.encodedRow();
                    sampled.accept(key, row);
                    bytes += key.bytes().length() + row.length;
                }
            } catch (EngineException unreadable) {
                // The description of a storage is needed most when it is damaged.
            }
        }
        return new KeySample(rows, Math.max(rows, bytes * MAX_ROWS / MAX_BYTES));
    }

    /**
     * Which share of all rows has these bytes. Other data and compression falsify the size of the engine, so the number
     * of whole partitions that were read bounds the share, with room for chance.
     */
    private static double shareOfLargeRows(Engine engine, long bytes, PartitionId last, List<PartitionId> all) {
        int whole = Math.max(0, all.indexOf(last));
        int partitions = Math.max(1, all.size());
        double ofBytes = (double) bytes / engine.bytesWithin(new byte[0], RebuildKeys.endOfStorage());
        return Math.clamp(ofBytes, whole / 2.0 / partitions, (whole + 1.0) / partitions);
    }

    /** Which share of all bytes lies before a key of the partition with this index. */
    private static double shareOfBytes(Engine engine, List<PartitionId> partitions, Bytes prefix, int index, Key end) {
        long before = 0;
        long all = 0;
        for (int each = 0; each < partitions.size(); each++) {
            PartitionStore store = new PartitionStore(partitions.get(each));
            byte[] start = store.keys().row(prefix);
            if (each == index) {
                before = all + engine.bytesWithin(start, store.keys().row(end));
            }
            all += engine.bytesWithin(start, prefix.isEmpty() ? store.keys().row(Key.RESERVED) : store.rowsEnd(prefix));
        }
        return before > 0 && before <= all ? (double) before / all : (index + 1.0) / partitions.size();
    }

    /** The partitions that have rows, if they are as few as when each database is one partition. Otherwise all. */
    private static List<PartitionId> occupied(Engine engine, List<PartitionId> partitions, Bytes prefix) {
        List<PartitionId> found = partitions.stream()
                .filter(partition -> {
                    try (RowFinder finder = new RowFinder(engine, partition, Bytes.EMPTY, prefix, ScanRange.ALL)) {
                        return finder.next() != null;
                    }
                })
                .limit(DatabaseKeys.COUNT + 1)
                .toList();
        return found.size() > DatabaseKeys.COUNT ? partitions : found;
    }
}
