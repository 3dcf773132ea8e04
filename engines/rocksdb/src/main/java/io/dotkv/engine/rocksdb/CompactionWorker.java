package io.dotkv.engine.rocksdb;

import com.google.common.base.Ticker;
import io.dotkv.engine.rocksdb.CompactionSteps.Progress;
import io.dotkv.engine.rocksdb.CompactionSteps.Stepwise;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.PartitionId;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts deleted data on a thread of its own: ranges on request, and everything when {@link DeletedData} says so.
 * RocksDB itself compacts only when later writes fill a level, which can take for ever. The thread also looks after
 * the {@link BlobFiles}. On a tight disk it works in {@link CompactionSteps}.
 */
final class CompactionWorker {
    private static final Logger LOG = LoggerFactory.getLogger(CompactionWorker.class);
    private static final long LOOK_MILLIS = 500;

    /** With ample room, only one of so many looks is taken. */
    private static final int AMPLE_LOOKS = 10;

    private static final long BUSY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Work whose next step was busy so many times in a row is begun anew later. */
    private static final int BUSY_TRIES = 300;

    /** Partitions are deleted in groups, and small ones share files: one compaction then frees the space of all. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static final long WORTHWHILE_BYTES = 64 << 10;

    /** A compaction of everything is followed by so many times its duration without one. */
    private static final int PAUSE_FACTOR = 9;

    /** A step of a compaction of deleted data is so many times smaller than that of an ordinary one. */
    private static final int SMALL_STEPS = 8;

    /** RocksDB knows the entries of only some files of an earlier process. */
    private static final int ASSUMED_ENTRY_BYTES = 64;

    private final RocksDB db;
    private final NativeUse use;
    private final DamageMark mark;
    private final BlobFiles blobs;
    private final Ticker ticker;
    private final DiskRoom room;
    private final CompactionSteps steps;
    private final long stepBytes;
    private final Queue<KeyRange> ranges = new LinkedBlockingQueue<>(PartitionId.MAX_PARTITIONS);
    private final AtomicLong skipped = new AtomicLong();
    private final AtomicLong freedBytes = new AtomicLong();
    private final CompactRangeOptions ofRange = options();

    /** Without force, a file that overlaps no other one is moved to the last level with its tombstones. */
    private final CompactRangeOptions ofAll =
            options().setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized);

    private final ScheduledExecutorService worker = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("dotkv-compactor").factory());
    private volatile long requestedNanos;
    private volatile long pausedUntilNanos;
    private volatile long hurriedFromNanos;
    private volatile long limitBytes;
    private long looks;

    /** Overwritten values, and deletes before the start, are not counted. So a disk that fills up is compacted once. */
    private volatile boolean isCompactedSinceFull;

    private record KeyRange(Bytes from, Bytes to) {}

    CompactionWorker(
            RocksDB db,
            NativeUse use,
            DamageMark mark,
            BlobFiles blobs,
            Ticker ticker,
            DiskRoom room,
            RocksResources resources) {
        this.db = db;
        this.use = use;
        this.mark = mark;
        this.blobs = blobs;
        this.ticker = ticker;
        this.room = room;
        this.steps = new CompactionSteps(db, resources.options(), room);
        this.stepBytes = resources.compactionStepBytes();
        this.limitBytes = stepBytes;
        this.hurriedFromNanos = ticker.read();
        this.pausedUntilNanos = ticker.read();
    }

    private static CompactRangeOptions options() {
        return new CompactRangeOptions()
                .setExclusiveManualCompaction(false)
                // A compaction looks for the cancellation only if there is a value when it begins.
                .setCanceled(false);
    }

    void start() {
        var _ = worker.scheduleWithFixedDelay(this::look, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void look() {
        if (++looks % AMPLE_LOOKS == 0 || room.isTight()) {
            compactWhatIsDue();
        }
    }

    /** Deletes among living keys, which come as an empty range, are left to {@link DeletedData}. */
    void reclaim(byte[] from, byte[] to) {
        if (!Arrays.equals(from, to)) {
            requestedNanos = ticker.read();
            var _ = ranges.offer(new KeyRange(Bytes.wrap(from), Bytes.wrap(to)));
        }
    }

    /** Values of this size were deleted. */
    void freed(long bytes) {
        if (bytes > 0) {
            freedBytes.addAndGet(bytes);
        }
    }

    /** Counts the tombstones that this thread steps over until it runs the result. RocksDB counts them per thread. */
    Runnable countSkipped() {
        Thread thread = Thread.currentThread();
        long before = db.getPerfContext().getInternalDeleteSkippedCount();
        return () -> {
            long more = db.getPerfContext().getInternalDeleteSkippedCount() - before;
            if (more > 0 && thread.equals(Thread.currentThread())) {
                skipped.addAndGet(more);
            }
        };
    }

    /** Returns when the compactions are done. */
    void compactWhatIsDue() {
        if (!use.tryEnter()) {
            return;
        }
        try {
            limitSteps(room.isTight() ? stepBytes / SMALL_STEPS : stepBytes);
            compactAllIfWorthwhile();
            compactRanges();
            // Without a pause: garbage comes as fast as values are overwritten.
            collectGarbage();
            if (room.isTight()) {
                var _ = finish(steps::unblock);
            }
            separateLeftovers();
        } catch (RocksDBException e) {
            var _ = mark.noted(RocksFailures.of("cannot compact", e));
            LOG.debug("The space of deleted data comes back later: {}", e.getMessage());
        } catch (RuntimeException e) {
            LOG.error("unexpected error in the compaction of deleted data", e);
        } finally {
            use.leave();
        }
    }

    /** A compaction that meets an unreadable block ends all writes. */
    private boolean mayCompact() {
        return !mark.isSet() && !worker.isShutdown();
    }

    private void separateLeftovers() throws RocksDBException {
        boolean hasMore = true;
        while (hasMore && mayCompact()) {
            hasMore = blobs.separateLeftover();
        }
    }

    private void compactAllIfWorthwhile() throws RocksDBException {
        boolean isFull = room.look();
        if (!isFull) {
            isCompactedSinceFull = false;
        }
        DeletedData deleted = measure();
        long startNanos = ticker.read();
        boolean isNewlyFull = isFull && !isCompactedSinceFull;
        boolean isUrgent = isNewlyFull || deleted.isInTheWay(room.spareBytes());
        boolean isDue = isUrgent || deleted.isWorthCompacting();
        if (!mayCompact() || !isDue || startNanos - (isUrgent ? hurriedFromNanos : pausedUntilNanos) < 0) {
            return;
        }
        boolean isDone = compactAll(0);
        if (isDone) {
            freedBytes.addAndGet(-deleted.freedBytes());
            skipped.set(0);
            isCompactedSinceFull = isFull;
        }
        long endNanos = ticker.read();
        pausedUntilNanos = endNanos + PAUSE_FACTOR * (endNanos - startNanos);
        // Without new deletes, the tombstones were those that a snapshot keeps, and a hurry would gain nothing.
        hurriedFromNanos =
                isDone && (!isUrgent || isNewlyFull || deleted.freedBytes() > 0) ? endNanos : pausedUntilNanos;
    }

    private void compactRanges() throws RocksDBException {
        while (mayCompact() && !ranges.isEmpty() && ticker.read() - requestedNanos >= QUIET_NANOS) {
            int count = 1;
            if (room.isTight()) {
                count = ranges.size();
                if (!compactAll(0)) {
                    return;
                }
            } else {
                compact(ranges.element());
            }
            for (; count > 0; count--) {
                ranges.remove();
            }
        }
    }

    private void collectGarbage() throws RocksDBException {
        long last = blobs.lastToCollect(stepBytes, room);
        if (last > 0 && mayCompact()) {
            try {
                blobs.collectThrough(last);
                var _ = compactAll(last);
            } finally {
                blobs.collectThrough(0);
            }
        }
    }

    /**
     * Returns whether all of it was done.
     *
     * @param lastBlobFile up to which garbage is being collected; 0 for none
     */
    private boolean compactAll(long lastBlobFile) throws RocksDBException {
        if (!room.isTight() && lastBlobFile > 0) {
            // Each step makes a blob file, so these steps are large.
            db.compactRange(db.getDefaultColumnFamily(), null, null, ofAll);
            return true;
        } else if (!room.isTight()) {
            compactInSmallSteps(null, null, ofAll);
            return true;
        }
        Stepwise all = steps.ofEverything();
        return finish(() -> {
            if (lastBlobFile > 0) {
                blobs.collectThrough(lastBlobFile);
            }
            return all.step();
        });
    }

    private boolean finish(Stepwise work) throws RocksDBException {
        int tries = 0;
        while (mayCompact() && tries < BUSY_TRIES) {
            Progress progress = work.step();
            switch (progress) {
                case STEPPED -> tries = 0;
                case BUSY -> {
                    tries++;
                    LockSupport.parkNanos(BUSY_NANOS);
                }
                case NO_ROOM, DONE -> {
                    return progress == Progress.DONE;
                }
            }
        }
        return false;
    }

    private DeletedData measure() throws RocksDBException {
        long entries = db.getLongProperty("rocksdb.num-entries-active-mem-table");
        long tombstones = db.getLongProperty("rocksdb.num-deletes-active-mem-table");
        long bytes = db.getLongProperty("rocksdb.cur-size-active-mem-table") + BlobFiles.bytesOf(db);
        for (LiveFileMetaData file : db.getLiveFilesMetaData()) {
            entries += file.numEntries() > 0 ? file.numEntries() : file.size() / ASSUMED_ENTRY_BYTES;
            tombstones += file.numDeletions();
            bytes += file.size();
        }
        return new DeletedData(entries, tombstones, bytes, skipped.get(), freedBytes.get());
    }

    private void compact(KeyRange range) throws RocksDBException {
        try (Slice first = new Slice(range.from.array());
                Slice last = new Slice(range.to.array())) {
            long size = db.getApproximateSizes(List.of(new Range(first, last)), SizeApproximationFlag.INCLUDE_FILES)[0];
            // A few bytes of a table file may be all that keeps large values alive.
            if (size >= WORTHWHILE_BYTES || BlobFiles.bytesOf(db) > 0) {
                compactInSmallSteps(range.from.array(), range.to.array(), ofRange);
            }
        }
    }

    /**
     * A step holds a compaction thread and its files, and level 0 may have to wait for either. RocksDB begins its own
     * compactions between two steps. A step has at least one file, with all that it overlaps in the next level.
     */
    private void compactInSmallSteps(byte @Nullable [] from, byte @Nullable [] to, CompactRangeOptions options)
            throws RocksDBException {
        try {
            limitSteps(stepBytes / SMALL_STEPS);
            db.compactRange(db.getDefaultColumnFamily(), from, to, options);
        } finally {
            limitSteps(stepBytes);
        }
    }

    private void limitSteps(long bytes) throws RocksDBException {
        if (bytes != limitBytes) {
            db.setOptions(MutableColumnFamilyOptions.builder()
                    .setMaxCompactionBytes(bytes)
                    .build());
            limitBytes = bytes;
        }
    }

    /** Breaks off what runs, and begins nothing more. */
    synchronized void stop() {
        if (!worker.isShutdown()) {
            ofRange.setCanceled(true);
            ofAll.setCanceled(true);
            worker.shutdownNow();
        }
    }

    /** Frees native memory; when nothing runs any more. */
    void close() {
        ofRange.close();
        ofAll.close();
    }
}
