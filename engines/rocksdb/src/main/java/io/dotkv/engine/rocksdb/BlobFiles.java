package io.dotkv.engine.rocksdb;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactionOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.TableProperties;

/**
 * Keeps large values out of the blocks of rows. A seek loads the block of the next key, also when that is beyond the
 * bounds of the cursor, and a block is as large as its rows. A value in a blob file is read only for its own key.
 *
 * <p>RocksDB moves values there when it flushes or compacts, but not when it ingests a file. Such a file is therefore
 * compacted alone, within its level. Any thread; one at a time collects garbage.
 */
final class BlobFiles {
    /** From this size on a value is large. */
    static final int LEAST_BYTES = 16 << 10;

    /** Fewer bytes of large values in a new table file wait for its ordinary compaction. */
    static final int TOLERATED_BYTES = 1 << 20;

    private static final long FEW_BYTES = 4 << 20;
    private static final int BYTES_PER_GARBAGE_BYTE = 4;

    /** Files differ in size, and checkpoints go on meanwhile. */
    private static final int FREE_BYTES_PER_MOVED_BYTE = 4;

    private final RocksDB db;
    private final Options options;
    private final AtomicBoolean mayHaveLeftovers = new AtomicBoolean(true);

    BlobFiles(RocksDB db, Options options) {
        this.db = db;
        this.options = options;
    }

    /** With garbage. */
    static long bytesOf(RocksDB db) throws RocksDBException {
        return db.getLongProperty("rocksdb.live-blob-file-size");
    }

    /** Moves the large values out of the table file that was just ingested. Only its size tells which that is. */
    void separateIngested(long fileBytes) throws RocksDBException {
        for (LiveFileMetaData file : filesThat(file -> file.size() == fileBytes)) {
            separate(file);
        }
    }

    /**
     * Does so for one file with large blocks that an earlier process or release has left, or that was busy.
     *
     * @return whether more can be done at once
     */
    boolean separateLeftover() throws RocksDBException {
        if (!mayHaveLeftovers.getAndSet(false)) {
            return false;
        }
        Set<String> names = db.getPropertiesOfAllTables().entrySet().stream()
                .filter(table -> hasLargeBlocks(table.getValue()))
                .map(table -> nameOf(table.getKey()))
                .collect(Collectors.toSet());
        List<LiveFileMetaData> files = filesThat(file -> names.contains(nameOf(file.fileName())));
        if (files.isEmpty()) {
            return false;
        }
        mayHaveLeftovers.set(true);
        return separate(files.getFirst());
    }

    /** A block without large values never gets that large, so no file is compacted twice. */
    private static boolean hasLargeBlocks(TableProperties table) {
        return table.getRawValueSize() > Math.max(TOLERATED_BYTES, 2L * LEAST_BYTES * table.getNumDataBlocks());
    }

    private static String nameOf(String path) {
        return String.valueOf(Path.of(path).getFileName());
    }

    private List<LiveFileMetaData> filesThat(Predicate<LiveFileMetaData> matches) {
        return db.getLiveFilesMetaData().stream().filter(matches).toList();
    }

    /** False when another compaction has the file, or has taken it away. */
    private boolean separate(LiveFileMetaData file) throws RocksDBException {
        try (CompactionOptions alone = new CompactionOptions().setCompression(options.compressionType())) {
            db.compactFiles(alone, List.of(file.fileName()), file.level(), 0, null);
            return true;
        } catch (RocksDBException e) {
            Status.Code code = RocksFailures.codeOf(e);
            if (code != Status.Code.Aborted && code != Status.Code.InvalidArgument) {
                throw e;
            }
            mayHaveLeftovers.set(true);
            return false;
        }
    }

    /**
     * Moves the live values out of the oldest blob files, if a fair share of all bytes is garbage. That takes a
     * compaction of all table files, so a step moves as many bytes as they have, if there is room. RocksDB's own
     * collection stays off otherwise: it would move old values in every compaction, with or without garbage.
     */
    void collectGarbage(CompactRangeOptions ofAll, long stepBytes, long freeBytes) throws RocksDBException {
        long blobBytes = bytesOf(db);
        long tableBytes = db.getLongProperty("rocksdb.live-sst-files-size");
        long garbageBytes = db.getLongProperty("rocksdb.live-blob-file-garbage-size");
        if (garbageBytes < Math.max(FEW_BYTES, (blobBytes + tableBytes) / BYTES_PER_GARBAGE_BYTE)) {
            return;
        }
        long roomBytes = freeBytes / FREE_BYTES_PER_MOVED_BYTE;
        double share = Math.min(1, (double) Math.min(Math.max(stepBytes, tableBytes), roomBytes) / blobBytes);
        if (share * db.getLongProperty("rocksdb.num-blob-files") < 1 || roomBytes < Math.min(tableBytes, stepBytes)) {
            return;
        }
        try {
            collectInOldest(share);
            db.compactRange(db.getDefaultColumnFamily(), null, null, ofAll);
        } finally {
            collectInOldest(0);
        }
    }

    private void collectInOldest(double shareOfFiles) throws RocksDBException {
        db.setOptions(MutableColumnFamilyOptions.builder()
                .setEnableBlobGarbageCollection(shareOfFiles > 0)
                .setBlobGarbageCollectionAgeCutoff(shareOfFiles)
                .build());
    }
}
