package io.dotkv.storage.shard;

import io.dotkv.kernel.ports.Clock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a task that works on many elements pauses for other tasks: after {@value Task#MANY_ELEMENTS} steps, if
 * it has worked at least as long as its last pause took. So the task gets about half of the time, however slow the disk
 * is.
 *
 * <p>One thread at a time.
 */
final class Yielding {

    private final Clock clock;
    private final Consumer<Task> pause;
    private @Nullable Task running;
    private boolean isAllowed;
    private boolean isPaused;
    private int steps;
    private boolean hasPaused;
    private long dueNanos;

    /** @param pause runs the tasks that may overtake the given one. Those do not pause in turn */
    Yielding(Clock clock, Consumer<Task> pause) {
        this.clock = clock;
        this.pause = pause;
    }

    /** A task begins to stage, or has ended that for null. */
    void running(@Nullable Task task) {
        if (!isPaused) {
            running = task;
            isAllowed = false;
            hasPaused = false;
        }
    }

    /** The running task begins a command. Steps count from here, so that many small commands stay in one batch. */
    void allow() {
        isAllowed = true;
        steps = 0;
    }

    /** An element was read or staged. */
    void step() {
        if (running == null || !isAllowed || isPaused || ++steps % Task.MANY_ELEMENTS != 0) {
            return;
        }
        long beganNanos = clock.monotonicNanos();
        if (!hasPaused || beganNanos - dueNanos >= 0) {
            isPaused = true;
            try {
                pause.accept(running);
            } finally {
                isPaused = false;
            }
            long endedNanos = clock.monotonicNanos();
            dueNanos = endedNanos + (endedNanos - beganNanos);
            hasPaused = true;
        }
    }
}
