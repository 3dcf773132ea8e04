package io.dotkv.engine.log;

import io.dotkv.storage.api.engine.Room;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the oldest segment is merged, and merges it in steps. One thread at a time, which is the writer; only
 * {@link #mergedBytes} is for any thread.
 *
 * <p>Merging is due while the log is more than 1.4 times its live records. So a turn through the whole log copies at
 * most 2.5 bytes for each that was written, and about one when all keys are overwritten alike. Beyond 1.5 times,
 * writers merge too, six bytes for each of theirs. After many deletes, or on a full disk, all segments are merged.
 *
 * <p>Merging never passes the segment of the last write, so it ends on an idle node.
 */
final class Merger {
    private static final double DUE_RATIO = 1.4;
    private static final double URGENT_RATIO = 1.5;
    private static final int PACE = 6;

    /** All segments are merged when this part of the log was deleted, was deleted and asked for, or is lacking. */
    private static final int DELETED_PART = 4;

    private static final int RECLAIMED_PART = 16;
    private static final int LACKING_PART = 64;

    private final SegmentLog log;
    private final LogSettings settings;
    private final DamageFlag damage;
    private final AtomicLong mergedBytes = new AtomicLong();
    private @Nullable SegmentMerge begun;
    private long lastWritten;
    private long mergeThrough;
    private long deletedBytes;
    private volatile boolean isAskedToReclaim;

    Merger(SegmentLog log, LogSettings settings, DamageFlag damage) {
        this.log = log;
        this.settings = settings;
        this.damage = damage;
        this.lastWritten = all().getLast().number;
    }

    /** Notes a write of so many bytes, and merges at its pace when the background does not keep up. */
    void written(long bytes, long deleted) throws IOException {
        lastWritten = all().getLast().number;
        deletedBytes += deleted;
        for (long left = PACE * bytes; left > 0 && exceeds(URGENT_RATIO) && isDue(); left -= settings.stepBytes()) {
            step();
        }
    }

    /** Any thread. */
    void reclaim() {
        isAskedToReclaim = true;
    }

    long mergedBytes() {
        return mergedBytes.get();
    }

    /** Whether a {@link #step} is to be taken. */
    boolean isDue() {
        Segment oldest = all().getFirst();
        if (oldest.liveBytes == 0 && all().size() > 1) {
            return true;
        }
        if (oldest.number > lastWritten || isIndexExhausted()) {
            return false;
        }
        long freeBytes = log.disk.freeBytes();
        if (oldest.number > mergeThrough && isWorthMergingAll(freeBytes)) {
            mergeThrough = lastWritten;
            deletedBytes = 0;
            isAskedToReclaim = false;
        }
        return (begun != null || oldest.number <= mergeThrough || exceeds(DUE_RATIO)) && hasRoom(oldest, freeBytes);
    }

    /**
     * A moved key takes room in the index for as long as a snapshot sees its former location, and half of the reserve
     * is for writes under way. A full index alone is no reason to wait: overwrites go on, and make garbage.
     */
    private boolean isIndexExhausted() {
        if (log.index.whyFull() == null) {
            return false;
        }
        Room room = log.index.room();
        return room.usedBytes() - room.capacityBytes() >= room.reserveBytes() / 2;
    }

    /**
     * Merging gives nothing back while a snapshot keeps the merged segments, so it must not use up the reserve then.
     */
    private boolean hasRoom(Segment oldest, long freeBytes) {
        long spareBytes = log.segments.holdsDeleted() ? settings.reserveBytes() : settings.reserveBytes() / 8;
        return freeBytes > oldest.liveBytes + settings.stepBytes() + spareBytes;
    }

    private boolean isWorthMergingAll(long freeBytes) {
        long bytes = log.segments.present().bytes();
        long garbage = bytes - log.live.total();
        deletedBytes = Math.min(deletedBytes, garbage);
        if (freeBytes < neededFreeBytes()) {
            return garbage >= Math.max(settings.minGarbageBytes(), bytes / LACKING_PART);
        }
        long part = bytes / (isAskedToReclaim ? RECLAIMED_PART : DELETED_PART);
        return deletedBytes >= Math.max(settings.minGarbageBytes(), part);
    }

    private boolean exceeds(double ratio) {
        long bytes = log.segments.present().bytes();
        long live = log.live.total();
        return all().size() > settings.maxSegments()
                || (bytes - live >= settings.minGarbageBytes() && bytes > ratio * live);
    }

    /** With less free space the disk is full: the rest is for merging, and for writes under way. Any thread. */
    long neededFreeBytes() {
        long largest = all().stream().mapToLong(segment -> segment.bytes).max().orElse(0);
        return settings.reserveBytes() + 2 * largest;
    }

    void step() throws IOException {
        Segment oldest = all().getFirst();
        if (all().size() == 1) {
            log.roll();
        }
        if (oldest.liveBytes > 0) {
            if (begun == null) {
                begun = new SegmentMerge(log, oldest, damage);
            }
            mergedBytes.addAndGet(begun.step(settings.stepBytes()));
        }
        if (oldest.liveBytes == 0) {
            begun = null;
            log.dropOldest();
        }
    }

    private List<Segment> all() {
        return log.segments.present().all;
    }
}
