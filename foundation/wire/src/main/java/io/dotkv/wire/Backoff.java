package io.dotkv.wire;

import java.time.Duration;

/** The pauses between attempts to connect, which double with each failure in a row. Not thread-safe. */
public final class Backoff {
    private final long firstNanos;
    private final long longestNanos;
    private long lastNanos;

    public Backoff(Duration first, Duration longest) {
        firstNanos = first.toNanos();
        longestNanos = longest.toNanos();
    }

    /** Counts a failure, and returns the pause after it. The caller may add jitter. */
    public long nextNanos() {
        lastNanos = Math.min(longestNanos, Math.max(firstNanos, 2 * lastNanos));
        return lastNanos;
    }

    /** Whether an attempt has failed since the last success. */
    public boolean isFailing() {
        return lastNanos > 0;
    }

    /** An attempt has succeeded. */
    public void reset() {
        lastNanos = 0;
    }
}
