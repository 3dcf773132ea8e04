package io.dotkv.engine.rocksdb;

import static io.dotkv.storage.api.engine.EngineStatistic.gauge;
import static io.dotkv.storage.api.engine.EngineStatistic.gauges;

import io.dotkv.storage.api.engine.EngineStatistic;
import java.util.List;
import org.rocksdb.LevelMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * What RocksDB counts in any case. Its optional statistics stay off, because each read and write would pay for them.
 */
final class RocksStatistics {
    private RocksStatistics() {}

    static List<EngineStatistic> of(RocksDB db) throws RocksDBException {
        List<LevelMetaData> levels = db.getColumnFamilyMetaData().levels();
        return List.of(
                gauges(
                        "dotkv.engine.level.files",
                        "",
                        "Files in a level.",
                        "level",
                        levels.stream().mapToDouble(level -> level.files().size())),
                gauges(
                        "dotkv.engine.level.size",
                        "By",
                        "Size of a level.",
                        "level",
                        levels.stream().mapToDouble(LevelMetaData::size)),
                gauge(
                        "dotkv.engine.blob.size",
                        "By",
                        "Size of the files of large values, which are in no level.",
                        (double) BlobFiles.bytesOf(db)),
                gauge(
                        "dotkv.engine.compaction.pending",
                        "By",
                        "Estimate of what compactions have to rewrite.",
                        number(db, "estimate-pending-compaction-bytes")),
                gauge(
                        EngineStatistic.MEMTABLE_SIZE,
                        "By",
                        "Size of the memtables.",
                        number(db, "cur-size-all-mem-tables")),
                gauge(
                        "dotkv.engine.cache.size",
                        "By",
                        "Size of the block cache, with the memtables.",
                        number(db, "block-cache-usage")),
                gauge(
                        "dotkv.engine.cache.limit",
                        "By",
                        "Capacity of the block cache.",
                        number(db, "block-cache-capacity")));
    }

    private static double number(RocksDB db, String property) throws RocksDBException {
        return (double) db.getLongProperty("rocksdb." + property);
    }
}
