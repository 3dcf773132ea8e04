package io.dotkv.storage.cache;

import io.dotkv.storage.api.CacheRule;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a storage measures its part of a cache, how much of it must go, and whether writers wait.
 *
 * <p>Puts replace rows unread, so the bytes written since a measurement are only an upper bound of the growth. They
 * start the next measurement, and hold writers back. Only a measured size ever evicts a key or refuses a write.
 *
 * <p>One thread at a time measures. Any thread counts bytes and asks about writes.
 */
final class CacheBudget {
    private static final long MIN_SLACK_BYTES = 1 << 20;
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A round frees this part of a cache beyond its excess, so that many evictions share the two walks. */
    private static final int FREED_PART = 10;

    /** After this part was written, a cache that may be too large is measured without a rest. */
    private static final int WRITTEN_PART = 20;

    /** Writers may be ahead of the eviction by this part of the limit. */
    private static final int SLACK_PART = 8;

    private final AtomicLong written = new AtomicLong();
    private volatile CacheRoom room;
    private volatile @Nullable Measured last;
    private volatile boolean hasDeleted;
    private volatile long walkedBytes;
    private long writtenAtBegin;
    private long beganNanos;
    private long endedNanos;
    private int fullnessAtBegin;
    private boolean shrinks;

    /** Bytes are counted before their batch commits, so the measurement that they start may not see their rows. */
    private boolean mayHaveMissed;

    /** @param keptBytes those that are within the room */
    private record Measured(long bytes, long evictableBytes, long keptBytes, long writtenBefore, AtomicLong freed) {}

    CacheBudget(CacheRoom room) {
        this.room = room;
    }

    /** The other storages have reported new sizes. */
    void follow(CacheRoom newest) {
        room = newest;
    }

    /** A client has deleted a key. The other storages should soon know of the room. */
    void deleted() {
        hasDeleted = true;
    }

    void wrote(long bytes) {
        written.addAndGet(bytes);
    }

    void freed(long bytes) {
        Objects.requireNonNull(last).freed.addAndGet(bytes);
    }

    /** The measurement has seen so many bytes. Writers get a part of them, so that none waits for a whole walk. */
    void walked(long bytes) {
        walkedBytes = bytes;
    }

    long sizeBytes() {
        Measured known = last;
        return known == null ? 0 : Math.max(0, known.bytes - known.freed.get());
    }

    /** Whether the keys of the database that cannot be evicted exceed the limit by themselves. */
    boolean isExhausted() {
        Measured known = last;
        return room.isExhausted(known == null ? 0 : known.bytes - known.evictableBytes);
    }

    boolean mayHaveVictims() {
        Measured known = last;
        return known == null || known.evictableBytes > 0 || written.get() > known.writtenBefore;
    }

    /** Far above the limit, as after it was lowered, writers get half of what is freed. So both go on. */
    boolean isOutrun() {
        Measured known = last;
        if (known == null) {
            return false;
        }
        long freed = known.freed.get();
        long ahead = Math.max(freed / 2, room.freeBytes(known.bytes - freed)) + walkedBytes / WRITTEN_PART;
        return written.get() - known.writtenBefore > ahead + Math.max(MIN_SLACK_BYTES, scaleBytes(known) / SLACK_PART);
    }

    /** A storage that has more than its share of the keys measures and waits in larger steps. */
    private long scaleBytes(Measured known) {
        return Math.max(room.shareBytes(), known.keptBytes);
    }

    /** Begins a measurement if one is due, and says so. */
    boolean begins(int fullness, long nowNanos) {
        Measured known = last;
        if (known != null) {
            long grown = written.get() - known.writtenBefore;
            long restedNanos = nowNanos - endedNanos;
            long tookNanos = endedNanos - beganNanos;
            shrinks = mayHaveVictims() && mustShrink(fullness, grown > known.bytes / WRITTEN_PART, restedNanos);
            boolean mayExceed = (grown > room.freeBytes(sizeBytes())
                            || sizeBytes() > room.allowedBytes(known.bytes - known.evictableBytes))
                    && (grown > scaleBytes(known) / WRITTEN_PART
                            || restedNanos > Math.max(SECOND_NANOS / 4, 10 * tookNanos));
            // The bytes of deletes, expiry and pulls are not counted.
            boolean isOutdated = restedNanos > Math.max(10 * SECOND_NANOS, 200 * tookNanos)
                    || ((hasDeleted || mayHaveMissed) && restedNanos > Math.max(SECOND_NANOS, 50 * tookNanos));
            if (!shrinks && !mayExceed && !isOutdated) {
                return false;
            }
            mayHaveMissed = mayExceed && grown > 0;
        }
        writtenAtBegin = written.get();
        hasDeleted = false;
        beganNanos = nowNanos;
        fullnessAtBegin = fullness;
        return true;
    }

    /** Engines give space back late. A cache that shrank until they do would be emptied, so it only answers growth. */
    private boolean mustShrink(int fullness, boolean hasGrown, long restedNanos) {
        return (fullness >= CacheRule.TIGHT_PERCENT && (hasGrown || fullness > fullnessAtBegin))
                || (fullness >= CacheRule.FULL_PERCENT && restedNanos > SECOND_NANOS);
    }

    /** Ends a measurement, and returns how many bytes are to be evicted. */
    long measured(long bytes, long evictableBytes, long nowNanos) {
        long maxBytes = room.allowedBytes(bytes - evictableBytes);
        last = new Measured(bytes, evictableBytes, Math.min(bytes, maxBytes), writtenAtBegin, new AtomicLong());
        walkedBytes = 0;
        endedNanos = nowNanos;
        if (bytes <= maxBytes && !shrinks) {
            return 0;
        }
        return Math.min(
                evictableBytes, Math.max(0, bytes - maxBytes) + Math.min(maxBytes, evictableBytes) / FREED_PART);
    }
}
