package io.dotkv.replication.grpc;

import io.dotkv.kernel.ClientMemory;
import io.dotkv.kernel.ports.Scheduler;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Disconnects the client of a pipeline that reads no answers while other pipelines wait for their room. Any thread. */
final class StallWatch {
    private final Scheduler timers;
    private final BooleanSupplier isInTheWay;
    private final Runnable disconnect;
    private volatile Scheduler.@Nullable Cancellable timer;

    StallWatch(Scheduler timers, BooleanSupplier isInTheWay, Runnable disconnect) {
        this.timers = timers;
        this.isInTheWay = isInTheWay;
        this.disconnect = disconnect;
    }

    /** The stream takes nothing until the client has read an answer of this size. */
    synchronized void blocked(long answerBytes) {
        if (timer == null) {
            lookAfter(ClientMemory.patienceSeconds(answerBytes));
        }
    }

    /** The client has read, or the stream has ended. */
    void moved() {
        if (timer != null) {
            synchronized (this) {
                Scheduler.Cancellable set = timer;
                timer = null;
                if (set != null) {
                    set.cancel();
                }
            }
        }
    }

    private void lookAfter(long seconds) {
        timer = timers.schedule(this::look, TimeUnit.SECONDS.toNanos(seconds));
    }

    private void look() {
        synchronized (this) {
            if (timer == null) {
                return;
            } else if (!isInTheWay.getAsBoolean()) {
                lookAfter(1);
                return;
            }
        }
        disconnect.run();
    }
}
