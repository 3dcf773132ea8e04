package io.dotkv.storage.rocksdb;

import java.util.List;
import java.util.Objects;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * What RocksDB counts in any case. Its optional statistics stay off, because each read and write would pay for them.
 *
 * @param levels from level 0 on
 * @param stallMicros how long writes were delayed or stopped since the start
 * @param cacheBytes what the block cache holds; memtables are charged to it
 */
public record RocksStatistics(
        List<Level> levels,
        long pendingCompactionBytes,
        long stallMicros,
        long memtableBytes,
        long cacheBytes,
        long cacheLimitBytes) {
    /** The files of one level. */
    public record Level(int files, long bytes) {}

    static RocksStatistics of(RocksDB db) throws RocksDBException {
        return new RocksStatistics(
                db.getColumnFamilyMetaData().levels().stream()
                        .map(level -> new Level(level.files().size(), level.size()))
                        .toList(),
                db.getLongProperty("rocksdb.estimate-pending-compaction-bytes"),
                Long.parseLong(Objects.requireNonNull(
                        db.getMapProperty("rocksdb.dbstats").get("db.user_write_stall_micros"))),
                db.getLongProperty("rocksdb.cur-size-all-mem-tables"),
                db.getLongProperty("rocksdb.block-cache-usage"),
                db.getLongProperty("rocksdb.block-cache-capacity"));
    }
}
