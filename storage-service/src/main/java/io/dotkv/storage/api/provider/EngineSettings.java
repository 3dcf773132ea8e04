package io.dotkv.storage.api.provider;

import java.nio.file.Path;

/**
 * What an engine is opened with. An engine ignores what it has no use for.
 *
 * @param directory where its files are; made when it is missing
 * @param blockCacheBytes memory for rows, blocks, indexes and filters; more saves disk reads. Default 64 MiB
 * @param memtableBytes memory for writes not yet in a file, all tables together; more makes fewer, larger files and a
 *     longer log to replay at start. Default 64 MiB
 * @param maxOpenFiles how many of its files it keeps open at a time; more saves opening them. Default 512
 * @param compression {@code none}, {@code lz4} (default) or {@code zstd}: smaller files for more CPU in the background
 * @param shards how many threads write at a time; each has the partitions whose number leaves the same remainder.
 *     Default 1
 */
public record EngineSettings(
        Path directory,
        long blockCacheBytes,
        long memtableBytes,
        int maxOpenFiles,
        Compression compression,
        int shards) {
    private static final int MAX_OPEN_FILES = 512;
    private static final int MAX_CHECKPOINT_PARTS = 4;

    /** How blocks are compressed. */
    public enum Compression {
        NONE,
        LZ4,
        ZSTD
    }

    /** With the default numbers of open files and shards. */
    public EngineSettings(Path directory, long blockCacheBytes, long memtableBytes, Compression compression) {
        this(directory, blockCacheBytes, memtableBytes, MAX_OPEN_FILES, compression, 1);
    }

    public EngineSettings withBlockCacheBytes(long bytes) {
        return new EngineSettings(directory, bytes, memtableBytes, maxOpenFiles, compression, shards);
    }

    public EngineSettings withMemtableBytes(long bytes) {
        return new EngineSettings(directory, blockCacheBytes, bytes, maxOpenFiles, compression, shards);
    }

    public EngineSettings withShards(int count) {
        return new EngineSettings(directory, blockCacheBytes, memtableBytes, maxOpenFiles, compression, count);
    }

    /** In how many parts, which are written in parallel, a checkpoint of so many shards comes at most. */
    public static int checkpointParts(int shards) {
        return Math.clamp(shards / 2, 1, MAX_CHECKPOINT_PARTS);
    }

    /** The defaults. */
    public static EngineSettings in(Path directory) {
        return new EngineSettings(directory, 64L << 20, 64L << 20, Compression.LZ4);
    }
}
