package io.dotkv.storage.rocksdb;

import io.dotkv.kernel.PartitionId;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts ranges of deleted keys, one after the other on a thread of its own, so that the disk gets back their space.
 * Without it, the space comes back when later writes lead to a compaction there, which can take for ever.
 */
final class CompactionWorker {
    private static final Logger LOG = LoggerFactory.getLogger(CompactionWorker.class);
    private static final int WAITING = PartitionId.MAX_PARTITIONS;

    /** Partitions are deleted in groups, and small ones share files: one compaction then frees the space of all. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static final long WORTHWHILE_BYTES = 64 << 10;
    private static final long IDLE_SECONDS = 10;

    private final RocksDB db;
    private final NativeUse use;
    private final DamageMark mark;
    private volatile long requestedNanos;
    private final CompactRangeOptions options = new CompactRangeOptions()
            .setExclusiveManualCompaction(false)
            // A compaction looks for the cancellation only if there is a value when it begins.
            .setCanceled(false);
    private final ThreadPoolExecutor worker = new ThreadPoolExecutor(
            0,
            1,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(WAITING),
            Thread.ofPlatform().daemon().name("dotkv-compactor").factory(),
            new ThreadPoolExecutor.DiscardPolicy());

    CompactionWorker(RocksDB db, NativeUse use, DamageMark mark) {
        this.db = db;
        this.use = use;
        this.mark = mark;
    }

    void reclaim(byte[] from, byte[] to) {
        requestedNanos = System.nanoTime();
        worker.execute(() -> compact(from, to));
    }

    private void compact(byte[] from, byte[] to) {
        try {
            long leftNanos = untilQuietNanos();
            while (leftNanos > 0) {
                TimeUnit.NANOSECONDS.sleep(leftNanos);
                leftNanos = untilQuietNanos();
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return;
        }
        // A compaction that meets an unreadable block ends all writes.
        if (mark.isSet() || !use.tryEnter()) {
            return;
        }
        try (Slice first = new Slice(from);
                Slice last = new Slice(to)) {
            long size = db.getApproximateSizes(List.of(new Range(first, last)), SizeApproximationFlag.INCLUDE_FILES)[0];
            if (size < WORTHWHILE_BYTES) {
                return;
            }
            db.compactRange(db.getDefaultColumnFamily(), from, to, options);
        } catch (RocksDBException e) {
            var _ = mark.noted(RocksFailures.of("cannot compact", e));
            LOG.debug("The space of deleted data comes back later: {}", e.getMessage());
        } finally {
            use.leave();
        }
    }

    private long untilQuietNanos() {
        return requestedNanos + QUIET_NANOS - System.nanoTime();
    }

    /** Breaks off what runs, and begins nothing more. */
    synchronized void stop() {
        if (!worker.isShutdown()) {
            options.setCanceled(true);
            worker.shutdownNow();
        }
    }

    /** Frees native memory; when nothing runs any more. */
    void close() {
        options.close();
    }
}
