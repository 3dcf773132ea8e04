package io.dotkv.simulation.machine;

import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.kernel.simulated.SimulatedTime;

/**
 * The clock of one machine. Its monotonic time has its own origin and rate, and its wall time also jumps. One thread.
 */
public final class SimulatedClock implements Clock {
    private static final long MILLION = 1_000_000;

    private final SimulatedTime time;
    private final long originNanos;
    private final int driftPpm;
    private long wallOffsetMillis;
    private long highestMillis;

    /** @param driftPpm by how many millionths it runs too fast */
    public SimulatedClock(SimulatedTime time, long originNanos, int driftPpm) {
        this.time = time;
        this.originNanos = originNanos;
        this.driftPpm = driftPpm;
    }

    @Override
    public long monotonicNanos() {
        long nanos = time.monotonicNanos();
        return originNanos + nanos + nanos / MILLION * driftPpm;
    }

    @Override
    public long wallMillis() {
        return time.wallMillis() + time.monotonicNanos() / MILLION * driftPpm / MILLION + wallOffsetMillis;
    }

    /** The wall time is set, forward or back. */
    public void jump(long millis) {
        highestMillis = highestWallMillis();
        wallOffsetMillis += millis;
    }

    /** The latest wall time that it has ever had. */
    public long highestWallMillis() {
        return Math.max(highestMillis, wallMillis());
    }

    /** A scheduler whose delays are measured by this clock. */
    public Scheduler measuring(Scheduler process) {
        return new Scheduler() {
            @Override
            public void execute(Runnable task) {
                process.execute(task);
            }

            @Override
            public Cancellable schedule(Runnable task, long delayNanos) {
                return process.schedule(task, delayNanos - delayNanos / MILLION * driftPpm);
            }
        };
    }
}
