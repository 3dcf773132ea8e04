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

    boolean isWorthCompacting() {
        return (tombstones >= FEW_TOMBSTONES && (tombstones >= entries / ENTRIES_PER_TOMBSTONE || skipped >= entries))
                || (freedBytes >= FEW_BYTES && freedBytes >= bytes / BYTES_PER_FREED_BYTE);
    }
}
