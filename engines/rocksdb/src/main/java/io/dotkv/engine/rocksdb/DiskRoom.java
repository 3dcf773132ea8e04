package io.dotkv.engine.rocksdb;

import java.io.File;
import java.util.Arrays;
import java.util.function.LongSupplier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Divides the free space of the disk. The last part of it is the <i>reserve</i>, in which the disk counts as full. Two
 * thirds of the reserve are for compactions, which write their output before they delete their input. The rest is for
 * deletes, and for the writes that are under way. Any thread.
 */
final class DiskRoom {
    private static final int RESERVED_FILES = 12;

    /** The reserve of a large database grows with it, as do the tombstones that it takes to delete a part of it. */
    private static final int BYTES_PER_RESERVED_BYTE = 50;

    /** Two compactions of RocksDB's usual size fit into the space of so many files, beside the reserve. */
    private static final int AMPLE_FILES = 62;

    /** Compactions get only this part of the space above the reserve, since writes may take it meanwhile. */
    private static final int LENT_PART = 8;

    private final RocksDB db;
    private final RocksResources resources;
    private final LongSupplier freeBytes;
    private final long fileBytes;
    private volatile long reserveBytes;

    /** Of replaced files that a cursor or another compaction still holds. */
    private volatile long heldBytes;

    private boolean isFull;
    private long droppedBytes;

    DiskRoom(RocksDB db, RocksResources resources, LongSupplier freeBytes) {
        this.db = db;
        this.resources = resources;
        this.freeBytes = freeBytes;
        this.fileBytes = resources.options().targetFileSizeBase();
        this.reserveBytes = RESERVED_FILES * fileBytes;
    }

    /** Whether a compaction that RocksDB chooses might not fit. */
    static boolean isTight(long freeBytes, long fileBytes) {
        return freeBytes < AMPLE_FILES * fileBytes;
    }

    boolean isTight() {
        return isTight(freeBytes(), fileBytes);
    }

    long freeBytes() {
        return freeBytes.getAsLong();
    }

    long reserveBytes() {
        return reserveBytes;
    }

    /** What can be added until the disk is full. */
    long spareBytes() {
        return Math.max(0, freeBytes() - reserveBytes);
    }

    /** What all running compactions together may write. */
    long compactionBytes() {
        long free = freeBytes();
        // Held files count, or each step would take two thirds of what the one before has left.
        long keptBytes = Math.min(free + heldBytes, reserveBytes) / 3;
        return Math.max(0, Math.min(free, reserveBytes) - keptBytes) + spareBytes() / LENT_PART;
    }

    /** Measures anew, tells RocksDB what its compactions may take, and returns whether the disk is full. */
    synchronized boolean look() throws RocksDBException {
        long dataBytes = db.getLongProperty("rocksdb.live-sst-files-size") + BlobFiles.bytesOf(db);
        reserveBytes = Math.max(RESERVED_FILES * fileBytes, dataBytes / BYTES_PER_RESERVED_BYTE);
        long free = freeBytes();
        heldBytes = free < 2 * reserveBytes ? Math.max(0, finishedBytes() - dataBytes) : 0;
        resources.limitCompactions(isTight() ? compactionBytes() + droppedBytes : Long.MAX_VALUE);
        if (isFull) {
            isFull = free < reserveBytes + fileBytes / 2;
        } else if (free < reserveBytes) {
            isFull = free < reserveBytes / 3 || passingBytes(dataBytes) + freeBytes() < reserveBytes;
        }
        return isFull;
    }

    private long finishedBytes() throws RocksDBException {
        return db.getLongProperty("rocksdb.total-sst-files-size")
                + db.getLongProperty("rocksdb.total-blob-file-size")
                + db.getLongProperty("rocksdb.obsolete-sst-files-size");
    }

    /** What compactions take only for a while: unfinished files, and held ones. */
    private long passingBytes(long dataBytes) {
        File[] files = new File(db.getName()).listFiles((_, name) -> name.endsWith(".sst") || name.endsWith(".blob"));
        long allBytes =
                files == null ? 0 : Arrays.stream(files).mapToLong(File::length).sum();
        return Math.max(0, allBytes - dataBytes);
    }

    /** RocksDB weighs a compaction by its input. This much of the present one's will not be written again. */
    synchronized void expectDropped(long bytes) throws RocksDBException {
        droppedBytes = bytes;
        var _ = look();
    }
}
