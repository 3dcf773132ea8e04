package io.dotkv.replication.coordinate;

import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.Scheduler;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The timers of all requests in flight: a timer wheel with a linked list of the timers of each slot. Setting and
 * stopping an alarm costs a few pointer writes and no allocation, since nearly every alarm of a healthy cluster is
 * stopped before it is due. An alarm comes up to one slot late. The wheel turns only while an alarm is set.
 *
 * <p>Source: Varghese and Lauck, <i>Hashed and Hierarchical Timing Wheels</i>, SOSP 1987, scheme 6.
 *
 * <p>Any thread may set and stop alarms; they ring on the scheduler. An alarm belongs to the wheel of the thread that
 * made it, and each wheel has its own lock, so the requests of different event loops share none. One task turns all
 * wheels. A simulation has one thread, and so one wheel.
 */
public final class Timers {
    static final long SLOT_NANOS = 5_000_000;
    private static final int SLOTS = 1024;
    private static final AtomicInteger THREADS = new AtomicInteger();
    private static final ThreadLocal<Integer> WHEEL_OF_THREAD =
            ThreadLocal.withInitial(() -> Math.floorMod(THREADS.getAndIncrement(), Long.SIZE));

    private final Clock clock;
    private final Scheduler scheduler;
    private final Wheel[] wheels = new Wheel[Long.SIZE];
    /** A bit for each wheel that turns. A turn is scheduled or running exactly while any bit is set. */
    private final AtomicLong turningWheels = new AtomicLong();

    public Timers(Clock clock, Scheduler scheduler) {
        this.clock = clock;
        this.scheduler = scheduler;
        long now = slice(clock.monotonicNanos());
        Arrays.setAll(wheels, number -> new Wheel(1L << number, now));
    }

    /** Something with a deadline, itself the link of the list that it is in. */
    public abstract static class Alarm {
        private final int wheel = WHEEL_OF_THREAD.get();
        private long dueNanos;
        private int slot = -1;
        private @Nullable Alarm before;
        private @Nullable Alarm behind;

        /** The alarm is due; it is no longer set. */
        protected abstract void ring();
    }

    /**
     * Sets an alarm that is not set, to ring at that monotonic time. An alarm that has rung may be set again while it
     * rings.
     */
    public void set(Alarm alarm, long dueNanos) {
        wheels[alarm.wheel].set(alarm, dueNanos);
    }

    /** Stops an alarm, if it is set. */
    public void stop(Alarm alarm) {
        wheels[alarm.wheel].stop(alarm);
    }

    /** Runs a task on the scheduler after a pause. For rare ones. */
    public Scheduler.Cancellable run(Runnable task, long delayNanos) {
        return scheduler.schedule(task, delayNanos);
    }

    /** Passes the first value on that the returned consumer gets, or {@code late} if none has come by that time. */
    <T> Consumer<T> until(long dueNanos, T late, Consumer<T> taker) {
        CompletableFuture<T> first = new CompletableFuture<>();
        Alarm alarm = new Alarm() {
            @Override
            protected void ring() {
                first.complete(late);
            }
        };
        set(alarm, dueNanos);
        var _ = first.thenAccept(value -> {
            stop(alarm);
            taker.accept(value);
        });
        return first::complete;
    }

    private void turn() {
        Alarm due = null;
        boolean goesOn = true;
        for (long left = turningWheels.get(); left != 0; left &= left - 1) {
            Wheel wheel = wheels[Long.numberOfTrailingZeros(left)];
            due = wheel.takeDue(due);
            goesOn = wheel.haltIfEmpty();
        }
        if (goesOn) {
            scheduler.schedule(this::turn, SLOT_NANOS);
        }
        while (due != null) {
            Alarm next = due.behind;
            due.behind = null;
            due.ring();
            due = next;
        }
    }

    private final class Wheel {
        private final long bit;
        /** Most wheels are never used, and get no slots. */
        private @Nullable Alarm[] slots = new @Nullable Alarm[0];

        private long turnedTo;
        private int set;
        private boolean turning;

        Wheel(long bit, long turnedTo) {
            this.bit = bit;
            this.turnedTo = turnedTo;
        }

        synchronized void set(Alarm alarm, long dueNanos) {
            if (!turning) {
                start();
            }
            alarm.dueNanos = dueNanos;
            alarm.slot = Math.floorMod(Math.max(slice(dueNanos) + 1, turnedTo + 1), SLOTS);
            Alarm first = slots[alarm.slot];
            alarm.behind = first;
            if (first != null) {
                first.before = alarm;
            }
            slots[alarm.slot] = alarm;
            set++;
        }

        private void start() {
            if (slots.length == 0) {
                slots = new @Nullable Alarm[SLOTS];
            }
            turning = true;
            turnedTo = Math.max(turnedTo, slice(clock.monotonicNanos()) - 1);
            if (turningWheels.getAndAdd(bit) == 0) {
                scheduler.schedule(Timers.this::turn, SLOT_NANOS);
            }
        }

        synchronized void stop(Alarm alarm) {
            if (alarm.slot < 0) {
                return;
            }
            if (alarm.before == null) {
                slots[alarm.slot] = alarm.behind;
            } else {
                alarm.before.behind = alarm.behind;
            }
            if (alarm.behind != null) {
                alarm.behind.before = alarm.before;
            }
            alarm.before = null;
            alarm.behind = null;
            alarm.slot = -1;
            set--;
        }

        /**
         * Takes the due alarms off the wheel, and links them through {@code behind} in front of those of other wheels.
         */
        synchronized @Nullable Alarm takeDue(@Nullable Alarm others) {
            long nowNanos = clock.monotonicNanos();
            long now = slice(nowNanos);
            Alarm due = others;
            for (long at = Math.max(turnedTo + 1, now - SLOTS + 1); at <= now; at++) {
                Alarm alarm = slots[Math.floorMod(at, SLOTS)];
                while (alarm != null) {
                    Alarm next = alarm.behind;
                    if (alarm.dueNanos - nowNanos <= 0) {
                        stop(alarm);
                        alarm.behind = due;
                        due = alarm;
                    }
                    alarm = next;
                }
            }
            turnedTo = Math.max(turnedTo, now);
            return due;
        }

        /** Returns whether any wheel still turns. */
        synchronized boolean haltIfEmpty() {
            turning = set > 0;
            return turning || turningWheels.addAndGet(-bit) != 0;
        }
    }

    private static long slice(long nanos) {
        return Math.floorDiv(nanos, SLOT_NANOS);
    }
}
