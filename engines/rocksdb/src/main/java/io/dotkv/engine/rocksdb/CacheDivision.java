package io.dotkv.engine.rocksdb;

import io.dotkv.engine.journal.cache.RowCache;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.ForwardingEngine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves memory from the row cache to RocksDB's block cache as the files grow, so that this has twice the size of their
 * indexes and filters. Every get that misses the row cache needs those, and they have priority in half of the block
 * cache. Each move empties the row cache, so there are only a few, and none is taken back before the next start.
 *
 * <p>Any thread.
 */
final class CacheDivision extends ForwardingEngine {
    private static final Logger LOG = LoggerFactory.getLogger(CacheDivision.class);

    /** The row cache gives its memory in so many parts, but keeps the last one. */
    private static final int PARTS = 6;

    /** The files are looked at again when they have grown by this part, since a look may have to open each. */
    private static final int GROWTH_PART = 16;

    private final RocksEngine rocks;
    private final RowCache rows;
    private final long rowBytes;
    private final long blockBytes;
    private int movedParts;
    private long nextLookBytes;

    /** @param rows in front of {@code rocks}. The sizes are those with which the two caches begin */
    CacheDivision(RocksEngine rocks, RowCache rows, long rowBytes, long blockBytes) {
        super(rows);
        this.rocks = rocks;
        this.rows = rows;
        this.rowBytes = rowBytes;
        this.blockBytes = blockBytes;
        this.nextLookBytes = blockBytes / 2;
    }

    @Override
    public void write(Batch batch, boolean sync) {
        super.write(batch, sync);
        adjust();
    }

    synchronized void adjust() {
        try {
            long tableBytes = rocks.tableBytes();
            if (tableBytes >= nextLookBytes && movedParts < PARTS - 1 && NativeCalls.areAvailable()) {
                nextLookBytes = tableBytes + tableBytes / GROWTH_PART;
                move(2 * rocks.indexAndFilterBytes() - blockBytes);
            }
        } catch (EngineException e) {
            LOG.debug("The caches keep their sizes: {}", e.getMessage());
        }
    }

    private void move(long wantedBytes) {
        long partBytes = Math.max(1, rowBytes / PARTS);
        int parts = Math.clamp(Math.ceilDiv(wantedBytes, partBytes), 0, PARTS - 1);
        if (parts > movedParts) {
            movedParts = parts;
            rows.resize(rowBytes - parts * partBytes);
            rocks.resizeCache(blockBytes + parts * partBytes);
        }
    }
}
