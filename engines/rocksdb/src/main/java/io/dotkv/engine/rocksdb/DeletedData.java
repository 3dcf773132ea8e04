package io.dotkv.engine.rocksdb;

/**
 * What deletes have left in the database. Keys are spread over all files, so only a compaction of everything removes
 * it. That is worthwhile when the deleted data, or the work that it has caused, is a fair share of the whole.
 *
 * @param entries all entries, with tombstones and old versions
 * @param bytes of files and memtables
 * @param skipped how many tombstones cursors have stepped over since the last such compaction
 * @param freedBytes the size of the values that were deleted since then
 */
record DeletedData(long entries, long tombstones, long bytes, long skipped, long freedBytes) {
    private static final int FEW_TOMBSTONES = 1_000;
    private static final long FEW_BYTES = 4 << 20;

    /** A tombstone hides every version of its row that the files have, and each is far larger than it. */
    private static final int ENTRIES_PER_TOMBSTONE = 20;

    private static final int BYTES_PER_FREED_BYTE = 4;

    /** Even on a full disk, no more is written to free one byte. */
    private static final int MOST_BYTES_PER_FREED_BYTE = 128;

    /** Whether garbage is to go because the disk has only so many bytes to spare. */
    static boolean isInTheWay(long garbageBytes, long allBytes, long spareBytes) {
        return garbageBytes > Math.max(spareBytes / 2, allBytes / MOST_BYTES_PER_FREED_BYTE);
    }

    boolean isInTheWay(long spareBytes) {
        return isInTheWay(Math.max(freedBytes, bytes / Math.max(1, entries) * tombstones), bytes, spareBytes);
    }

    boolean isWorthCompacting() {
        return (tombstones >= FEW_TOMBSTONES && (tombstones >= entries / ENTRIES_PER_TOMBSTONE || skipped >= entries))
                || (freedBytes >= FEW_BYTES && freedBytes >= bytes / BYTES_PER_FREED_BYTE);
    }
}
