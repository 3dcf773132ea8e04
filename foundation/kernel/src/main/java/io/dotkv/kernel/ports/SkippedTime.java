package io.dotkv.kernel.ports;

/** Finds the {@linkplain Clock#skippedNanos skipped time} of a clock. Any thread, and without a lock between steps. */
public final class SkippedTime {
    /** Smaller steps count once they add up to this. It is well within the margin of the shortest lease. */
    private static final long STEP_NANOS = 10_000_000;

    /** Wall time is rounded down to this, so a step may be longer than it seems by as much. */
    private static final long ROUNDING_NANOS = 1_000_000;

    private final Clock clock;
    private volatile long skippedNanos;

    /** Wall time less monotonic time. It is written after the sum, and read before it. */
    private volatile long offsetNanos;

    public SkippedTime(Clock clock) {
        this.clock = clock;
        long beforeNanos = clock.monotonicNanos();
        this.offsetNanos = wallNanos() - beforeNanos;
    }

    /** @param nowNanos the monotonic time, just read */
    public long nanosAt(long nowNanos) {
        if (Math.abs(wallNanos() - nowNanos - offsetNanos) > STEP_NANOS) {
            measureStep();
        }
        return skippedNanos;
    }

    /** Reads wall time between two monotonic times, so that a thread that is held up between them finds no step. */
    private synchronized void measureStep() {
        long beforeNanos = clock.monotonicNanos();
        long expectedNanos = wallNanos() - offsetNanos;
        long aheadNanos = expectedNanos - clock.monotonicNanos();
        if (aheadNanos > STEP_NANOS) {
            skippedNanos += aheadNanos + ROUNDING_NANOS;
            offsetNanos += aheadNanos;
        } else if (beforeNanos - expectedNanos > STEP_NANOS) {
            offsetNanos -= beforeNanos - expectedNanos;
        }
    }

    private long wallNanos() {
        return clock.wallMillis() * 1_000_000;
    }
}
