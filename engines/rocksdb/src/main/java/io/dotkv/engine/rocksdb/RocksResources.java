package io.dotkv.engine.rocksdb;

import com.google.common.math.LongMath;
import io.dotkv.storage.api.provider.EngineSettings;
import java.math.RoundingMode;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.CompressionType;
import org.rocksdb.Env;
import org.rocksdb.IndexType;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileManager;
import org.rocksdb.WALRecoveryMode;

/**
 * The native objects of an open database. They are closed after it.
 *
 * @param ofCheckpoints the options for the table files that are ingested
 */
record RocksResources(Options options, Options ofCheckpoints, BloomFilter filter, Cache cache, SstFileManager files)
        implements AutoCloseable {
    private static final int BLOOM_BITS_PER_KEY = 10;
    private static final int LEVEL_SIZE_FACTOR = 4;
    /** So much of a memtable for a filter of its keys: a search for a key that is not there then costs no walk. */
    private static final double MEMTABLE_BLOOM_SHARE = 0.02;

    /** A block that exceeds a shard of the cache is read anew for each use, and a block is as large as its row. */
    private static final long MIN_SHARD_BYTES = 32 << 20;

    /** A small cache still has up to four shards of this size, or its readers would often sleep on one lock. */
    private static final long SMALL_SHARD_BYTES = 8 << 20;

    private static final int MAX_SHARD_BITS = 6;

    /** Nearly all data goes past the memtables, in files that are ingested. */
    private static final long MAX_MEMTABLE_BYTES = 4 << 20;

    /** Data that is read once, as by a scan, does not displace filters and indexes from this share of the cache. */
    private static final double HIGH_PRIORITY_SHARE = 0.5;

    /** An open file pins the top of its index and filter in the cache. */
    private static final int CACHE_BYTES_PER_OPEN_FILE = 64 << 10;

    /** So many files may be open with a cache of any size. */
    private static final int FEW_OPEN_FILES = 512;

    private static final int MAX_BACKGROUND_JOBS = 16;

    /** With larger memtables, the whole filter of a checkpoint could take too much of a shard of the cache. */
    private static final long WHOLE_FILTER_MEMTABLE_BYTES = 256 << 20;

    /** RocksDB ends all writes when its files reach their limit, so that limit is out of reach. */
    private static final long UNREACHED_BYTES = 1L << 60;

    static RocksResources of(EngineSettings settings) {
        SstFileManager files = newFileManager();
        long cacheBytes = settings.blockCacheBytes();
        long shards = Math.max(cacheBytes / MIN_SHARD_BYTES, Math.clamp(cacheBytes / SMALL_SHARD_BYTES, 1, 4));
        int shardBits = LongMath.log2(shards, RoundingMode.FLOOR);
        Cache cache = new LRUCache(cacheBytes, Math.min(shardBits, MAX_SHARD_BITS), false, HIGH_PRIORITY_SHARE);
        BloomFilter filter = new BloomFilter(BLOOM_BITS_PER_KEY);
        BlockBasedTableConfig table = new BlockBasedTableConfig()
                .setBlockCache(cache)
                .setFilterPolicy(filter)
                // In blocks of 4 kB, so that a miss of the cache costs the same for any number of keys.
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setPinTopLevelIndexAndFilter(true)
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setFormatVersion(6);
        // The files of one checkpoint do not overlap, so a read looks into only one of them.
        int parts = EngineSettings.checkpointParts(settings.shards());
        long affordableFiles = Math.max(FEW_OPEN_FILES, cacheBytes / CACHE_BYTES_PER_OPEN_FILE);
        Options options = new Options()
                .setCreateIfMissing(true)
                .setSstFileManager(files)
                // Or each file would take its greatest size from the disk at once.
                .setAllowFAllocate(false)
                .setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery)
                // Two memtables at the most: one that is written to and one that is flushed. With both full, writes
                // wait.
                .setWriteBufferSize(Math.min(settings.memtableBytes() / 2, MAX_MEMTABLE_BYTES))
                .setMaxWriteBufferNumber(2)
                .setMemtablePrefixBloomSizeRatio(MEMTABLE_BLOOM_SHARE)
                .setMemtableWholeKeyFiltering(true)
                .setMaxBackgroundJobs(Math.min(2 + settings.shards() / 2, MAX_BACKGROUND_JOBS))
                .setMaxSubcompactions(parts)
                .setCompressionType(typeOf(settings.compression()))
                .setEnableBlobFiles(true)
                .setMinBlobSize(BlobFiles.LEAST_BYTES)
                .setBlobFileSize(settings.memtableBytes())
                .setBlobCompressionType(typeOf(settings.compression()))
                .setTargetFileSizeBase(settings.memtableBytes())
                .setMaxBytesForLevelBase(LEVEL_SIZE_FACTOR * settings.memtableBytes())
                .setLevelCompactionDynamicLevelBytes(true)
                .setBytesPerSync(1 << 20)
                .setMaxTotalWalSize(2 * settings.memtableBytes())
                .setKeepLogFileNum(2)
                .setMaxLogFileSize(4 << 20)
                .setMaxOpenFiles((int) Math.min(settings.maxOpenFiles(), affordableFiles))
                .setLevel0FileNumCompactionTrigger(8 * parts)
                .setLevel0SlowdownWritesTrigger(24 * parts)
                .setLevel0StopWritesTrigger(36 * parts)
                .setTableFormatConfig(table);
        Options ofCheckpoints =
                new Options(options).setTableFormatConfig(table.setPartitionFilters(!cachesWholeFilters(settings)));
        return new RocksResources(options, ofCheckpoints, filter, cache, files);
    }

    private static SstFileManager newFileManager() {
        try {
            SstFileManager files = new SstFileManager(Env.getDefault());
            files.setMaxAllowedSpaceUsage(UNREACHED_BYTES);
            return files;
        } catch (RocksDBException e) {
            throw RocksFailures.of("cannot set up RocksDB", e);
        }
    }

    /** RocksDB begins no compaction whose input, with that of the running ones, is larger than this. */
    void limitCompactions(long bytes) {
        files.setCompactionBufferSize(Math.max(0, UNREACHED_BYTES - files.getTotalSize() - bytes));
    }

    /**
     * Whether the filters of level 0 surely stay in the cache, so that they need no partitions. A get probes each of
     * them, and a whole one saves the search for the partition. The filter of a checkpoint with tiny rows takes about a
     * hundredth of the memtables.
     */
    private static boolean cachesWholeFilters(EngineSettings settings) {
        return settings.memtableBytes() <= Math.min(4 * settings.blockCacheBytes(), WHOLE_FILTER_MEMTABLE_BYTES);
    }

    /** RocksDB limits one compaction to 25 files of the target size. */
    long compactionStepBytes() {
        return 25 * options.targetFileSizeBase();
    }

    /** Half of a full checkpoint. The memory comes from the reserve of the node. */
    long damagedMemtableBytes() {
        return Math.max(options.writeBufferSize(), options.targetFileSizeBase() / 4);
    }

    private static CompressionType typeOf(EngineSettings.Compression compression) {
        return switch (compression) {
            case NONE -> CompressionType.NO_COMPRESSION;
            case LZ4 -> CompressionType.LZ4_COMPRESSION;
            case ZSTD -> CompressionType.ZSTD_COMPRESSION;
        };
    }

    @Override
    public void close() {
        ofCheckpoints.close();
        options.close();
        filter.close();
        cache.close();
        files.close();
    }
}
