package io.dotkv.engine.rocksdb;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.rocksdb.CompactionOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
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

    /** Java gets the figures of single blob files only as text. */
    private static final Pattern DESCRIPTION =
            Pattern.compile("blob_file_number: (\\d+) .*? total_blob_bytes: (\\d+) .*? garbage_blob_bytes: (\\d+)");

    private record BlobFile(long number, long bytes, long garbageBytes) {}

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
            if (!RocksFailures.isPostponed(e)) {
                throw e;
            }
            mayHaveLeftovers.set(true);
            return false;
        }
    }

    /**
     * The number of the newest blob file whose live values are to be moved, with those of all older files; 0 for none.
     * They are moved if garbage is a fair share of all bytes, or in the way. That takes a compaction of all table
     * files, so it moves as many bytes as they have, if there is room.
     */
    long lastToCollect(long stepBytes, DiskRoom room) throws RocksDBException {
        long tableBytes = db.getLongProperty("rocksdb.live-sst-files-size");
        long allBytes = bytesOf(db) + tableBytes;
        long garbageBytes = db.getLongProperty("rocksdb.live-blob-file-garbage-size");
        if (garbageBytes < Math.max(FEW_BYTES, allBytes / BYTES_PER_GARBAGE_BYTE)
                && !DeletedData.isInTheWay(garbageBytes, allBytes, room.spareBytes())) {
            return 0;
        }
        // The table files need room at the same time.
        long roomBytes = room.compactionBytes();
        long leftBytes =
                Math.min(Math.max(stepBytes, tableBytes), Math.max(roomBytes / 3, roomBytes / 3 * 2 - tableBytes));
        long last = 0;
        for (BlobFile file : oldestFirst()) {
            leftBytes -= file.bytes - file.garbageBytes;
            if (leftBytes < 0 || garbageBytes <= 0) {
                break;
            }
            garbageBytes -= file.garbageBytes;
            last = file.number;
        }
        return last;
    }

    private List<BlobFile> oldestFirst() throws RocksDBException {
        return DESCRIPTION
                .matcher(db.getProperty("rocksdb.sstables"))
                .results()
                .map(file -> new BlobFile(
                        Long.parseLong(file.group(1)), Long.parseLong(file.group(2)), Long.parseLong(file.group(3))))
                .toList();
    }

    /**
     * Lets compactions move the values of the files up to this number. RocksDB takes a share of the files, so call this
     * again when they have changed. End with 0, or every compaction moves old values, with or without garbage.
     */
    void collectThrough(long last) throws RocksDBException {
        List<BlobFile> files = oldestFirst();
        long count = files.stream().filter(file -> file.number <= last).count();
        double shareOfFiles = count == 0 ? 0 : Math.min(1, (count + 0.5) / files.size());
        db.setOptions(MutableColumnFamilyOptions.builder()
                .setEnableBlobGarbageCollection(shareOfFiles > 0)
                .setBlobGarbageCollectionAgeCutoff(shareOfFiles)
                .build());
    }
}
