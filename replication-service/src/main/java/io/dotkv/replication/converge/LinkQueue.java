package io.dotkv.replication.converge;

/**
 * Estimates how long messages from a far peer queue on their link, and makes pulls rest accordingly. Fresh deltas share
 * that queue, so a pull takes the bandwidth that they leave.
 *
 * <p>The estimate is the round trip of a small call, less the shortest one of the last minutes. Source: the delay
 * measurement of LEDBAT, RFC 6817, with round trips in place of one-way delays.
 *
 * <p>One thread, but for {@link #restNanos}.
 */
final class LinkQueue {
    /** A queue up to this length slows nothing. */
    static final long TARGET_NANOS = 20_000_000;

    /** A pull never stops altogether, also when deltas alone fill the link. */
    static final long LONGEST_REST_NANOS = 1_000_000_000;

    static final long MESSAGE_BYTES = 64 << 10;

    /** The shortest round trip is forgotten after one or two such periods, since routes change. */
    static final long PERIOD_NANOS = 600_000_000_000L;

    private long shortestNanos = Long.MAX_VALUE;
    private long shortestBeforeNanos = Long.MAX_VALUE;
    private long periodBeganNanos;
    private long sentNanos;
    private boolean isProbing;
    private volatile long excessNanos;

    /** Whether to send a probe now. While one is unanswered, its age counts as a round trip that long at least. */
    boolean probe(long nowNanos) {
        if (isProbing) {
            excessNanos = Math.max(excessNanos, excessOf(nowNanos - sentNanos));
            return false;
        }
        isProbing = true;
        sentNanos = nowNanos;
        return true;
    }

    /** The probe has ended. One that has failed says nothing about the link. */
    void probed(boolean isAnswered, long nowNanos) {
        isProbing = false;
        if (!isAnswered) {
            excessNanos = 0;
            return;
        }
        if (nowNanos - periodBeganNanos > PERIOD_NANOS) {
            periodBeganNanos = nowNanos;
            shortestBeforeNanos = shortestNanos;
            shortestNanos = Long.MAX_VALUE;
        }
        shortestNanos = Math.min(shortestNanos, nowNanos - sentNanos);
        excessNanos = excessOf(nowNanos - sentNanos);
    }

    private long excessOf(long roundTripNanos) {
        long queuedNanos = roundTripNanos - Math.min(shortestNanos, shortestBeforeNanos);
        return queuedNanos > TARGET_NANOS ? queuedNanos - TARGET_NANOS : 0;
    }

    /** How long a pull rests after a message of this size: for a whole one, twice the excess of the queue. */
    long restNanos(long bytes) {
        return Math.min(LONGEST_REST_NANOS, 2 * excessNanos) * Math.min(bytes, MESSAGE_BYTES) / MESSAGE_BYTES;
    }
}
