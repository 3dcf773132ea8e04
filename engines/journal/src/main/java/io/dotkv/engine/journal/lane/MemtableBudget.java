package io.dotkv.engine.journal.lane;

import io.dotkv.engine.journal.table.KeyHash;
import io.dotkv.engine.journal.table.Memtable;
import io.dotkv.engine.journal.table.PagePool;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory of all memtables. Half of it is for the open tables, and half for the sealed ones. A table that a
 * checkpoint has written stays as long as a snapshot or cursor reads it; new tables are smaller by that much, down to
 * an eighth. Any thread.
 */
final class MemtableBudget implements AutoCloseable {
    private static final int SMALLEST_SHARE = 8;

    /** Addresses in a table are positive ints, and a batch may come on top. */
    static final long MAX_TABLE_BYTES = 1L << 30;

    private final PagePool pool;
    private final AtomicLong retainedBytes = new AtomicLong();
    private final KeyHash hash;
    private final long bytes;

    MemtableBudget(long bytes, int lanes, KeyHash hash) {
        this.hash = hash;
        int tables = 2 * lanes;
        this.bytes = Math.clamp(bytes, (long) SMALLEST_SHARE * tables, MAX_TABLE_BYTES * tables);
        this.pool = new PagePool(this.bytes, tables);
    }

    KeyHash hash() {
        return hash;
    }

    Memtable newTable(int expectedKeys) {
        return new Memtable(pool, hash, expectedKeys);
    }

    /** Ends the use of a table by its owner. */
    void retire(Memtable table) {
        long size = table.sizeBytes();
        retainedBytes.addAndGet(size);
        table.retire(() -> retainedBytes.addAndGet(-size));
    }

    /** At which size, all together, the open tables are sealed while no reader holds an old one. */
    long usualOpenBytes() {
        return bytes / 2;
    }

    /** At which size, all together, the open tables are sealed now. */
    long openBytes() {
        return Math.max(bytes - retainedBytes.get(), bytes / SMALLEST_SHARE) / 2;
    }

    long limitBytes() {
        return bytes;
    }

    /** Of the tables that only readers still hold. */
    long retainedBytes() {
        return retainedBytes.get();
    }

    /** What was taken from the system. */
    long takenBytes() {
        return pool.sizeBytes();
    }

    @Override
    public void close() {
        pool.close();
    }
}
