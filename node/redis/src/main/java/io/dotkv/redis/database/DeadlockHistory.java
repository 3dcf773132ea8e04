package io.dotkv.redis.database;

import io.dotkv.kernel.Bytes;
import java.util.LinkedHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the scripts that have lately risked a deadlock. Such a script had written, and then waited for a latch of a
 * program that had also written and was waiting itself. A program that has written cannot give way, so later runs of
 * the script take the common latch first.
 *
 * <p>It also remembers when a program last gave way to end a deadlock. For a while after that, waiting programs check
 * for deadlocks more often.
 *
 * <p>Any thread.
 */
final class DeadlockHistory {

    private static final long MEMORY_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int MAX_SCRIPTS = 1_024;

    /** When each script was noted, by its hash. A collision only makes another script acquire the common latch too. */
    private final LinkedHashMap<Integer, Long> sinceNanos = new LinkedHashMap<>();

    private volatile boolean hasAny;
    private volatile @Nullable Long gaveWayNanos;

    void gaveWay(long nowNanos) {
        gaveWayNanos = nowNanos;
    }

    boolean hasRecentDeadlock(long nowNanos) {
        Long last = gaveWayNanos;
        return last != null && nowNanos - last < RECENT_NANOS;
    }

    synchronized void add(Bytes script, long nowNanos) {
        sinceNanos.putLast(script.hashCode(), nowNanos);
        if (sinceNanos.size() > MAX_SCRIPTS) {
            sinceNanos.pollFirstEntry();
        }
        hasAny = true;
    }

    boolean contains(Bytes script, long nowNanos) {
        if (!hasAny) {
            return false;
        }
        int hash = script.hashCode();
        synchronized (this) {
            Long since = sinceNanos.get(hash);
            return since != null && nowNanos - since < MEMORY_NANOS;
        }
    }
}
