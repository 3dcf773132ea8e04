package io.dotkv.simulation.machine;

import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.kernel.ports.SkippedTime;
import io.dotkv.kernel.simulated.SimulatedTime;

/**
 * The clock of one machine. Its monotonic time has its own origin and rate, and stands still while the machine
 * sleeps. Its wall time also jumps. One thread.
 */
public final class SimulatedClock implements Clock {
    private static final long MILLION = 1_000_000;

    private final SimulatedTime time;
    private final SkippedTime skipped;
    private long originNanos;
    private int driftPpm;

    /** The length of all sleeps, with the rest of the present one. */
    private long sleepNanos;

    private long wakesNanos;
    private long wallOffsetMillis;
    private long highestMillis;

    /** @param driftPpm by how many millionths it runs too fast */
    public SimulatedClock(SimulatedTime time, long originNanos, int driftPpm) {
        this.time = time;
        this.originNanos = originNanos;
        this.driftPpm = driftPpm;
        this.skipped = new SkippedTime(this);
    }

    @Override
    public long monotonicNanos() {
        long nanos = awakeNanos();
        return originNanos + nanos + nanos / MILLION * driftPpm;
    }

    @Override
    public long wallMillis() {
        return time.wallMillis() + time.monotonicNanos() / MILLION * driftPpm / MILLION + wallOffsetMillis;
    }

    @Override
    public long skippedNanos() {
        return skipped.nanosAt(monotonicNanos());
    }

    /** The time of the run, which no node can read. */
    long trueNanos() {
        return time.monotonicNanos();
    }

    /** For how long the machine has truly slept so far, which no node can read. */
    public long sleptNanos() {
        return trueNanos() - awakeNanos();
    }

    private long awakeNanos() {
        return Math.max(trueNanos(), wakesNanos) - sleepNanos;
    }

    /** Monotonic time stands still for so long from now on. This replaces the rest of a sleep, so 0 ends that. */
    void sleep(long nanos) {
        sleepNanos += nanos - Math.max(0, wakesNanos - trueNanos());
        wakesNanos = trueNanos() + nanos;
    }

    /** The wall time is set, forward or back. */
    public void jump(long millis) {
        highestMillis = highestWallMillis();
        wallOffsetMillis += millis;
    }

    /** It runs too fast by so many millionths from now on. */
    public void drift(int ppm) {
        long monotonicNanos = monotonicNanos();
        long wallMillis = wallMillis();
        driftPpm = ppm;
        originNanos += monotonicNanos - monotonicNanos();
        wallOffsetMillis += wallMillis - wallMillis();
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
                return new AwakeTimer(process, task, delayNanos - delayNanos / MILLION * driftPpm);
            }
        };
    }

    /** A task that each sleep puts off by its length. */
    private final class AwakeTimer implements Runnable, Scheduler.Cancellable {
        private final Scheduler process;
        private final Runnable task;
        private final long dueNanos;
        private Scheduler.Cancellable alarm;

        AwakeTimer(Scheduler process, Runnable task, long delayNanos) {
            this.process = process;
            this.task = task;
            this.dueNanos = awakeNanos() + delayNanos;
            this.alarm = process.schedule(this, delayNanos);
        }

        @Override
        public void run() {
            long leftNanos = dueNanos - awakeNanos();
            if (leftNanos > 0) {
                alarm = process.schedule(this, leftNanos);
            } else {
                task.run();
            }
        }

        @Override
        public void cancel() {
            alarm.cancel();
        }
    }
}
