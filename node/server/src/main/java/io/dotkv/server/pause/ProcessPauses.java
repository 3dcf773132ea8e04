package io.dotkv.server.pause;

import java.util.concurrent.TimeUnit;

/**
 * Detects pauses of this process: it was suspended, its machine slept, or it got no processor time. A heartbeat comes
 * every {@link #BEAT_NANOS}; who sees that the last one is {@link #GAP_NANOS} old has found a pause. So it is found by
 * whoever comes first, the heartbeat or a call that was read from a socket.
 *
 * <p>Any thread.
 */
public final class ProcessPauses {
    static final long BEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(150);
    static final long GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    /** Traffic shows as well as a heartbeat that the process runs, and is noted this often. */
    private static final long TRAFFIC_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** For so long a connection is accepted that others began during the pause. */
    private static final long BACKLOG_NANOS = TimeUnit.SECONDS.toNanos(5);

    private volatile long beatNanos;
    private long endedNanos;
    private long lastedNanos;
    private volatile long count;

    public ProcessPauses(long nowNanos) {
        beatNanos = nowNanos;
    }

    /** Returns the number of pauses so far. */
    synchronized long beat(long nowNanos) {
        long gap = nowNanos - beatNanos;
        if (gap > GAP_NANOS) {
            count++;
            // The backlog of a pause that has just ended may not be read yet.
            lastedNanos = beatNanos - endedNanos < GAP_NANOS ? Math.max(lastedNanos, gap) : gap;
            endedNanos = nowNanos;
        }
        beatNanos = Math.max(beatNanos, nowNanos);
        return count;
    }

    /** Every event loop asks for every message, so it rarely takes a lock. A pause is counted before its beat. */
    long look(long nowNanos) {
        return nowNanos - beatNanos > TRAFFIC_NANOS ? beat(nowNanos) : count;
    }

    /**
     * How many pauses a connection that is accepted now need not think of: it may have been begun during the last
     * one.
     */
    synchronized long forgottenBy(long nowNanos) {
        long seen = look(nowNanos);
        return seen > 0 && nowNanos - endedNanos < BACKLOG_NANOS ? seen - 1 : seen;
    }

    /** How old what lay in a socket may be. Reading the backlog is assumed to take no longer than the pause. */
    synchronized long ageNanos(long nowNanos) {
        return count == 0 ? 0 : lastedNanos + Math.min(lastedNanos, nowNanos - endedNanos);
    }
}
