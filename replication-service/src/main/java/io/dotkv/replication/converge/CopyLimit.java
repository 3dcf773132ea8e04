package io.dotkv.replication.converge;

import io.dotkv.kernel.Delta;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.storage.api.PullMessage;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongUnaryOperator;

/**
 * Limits how many bytes some pulls bring in a second: those for replicas that do not vote yet, or those from other
 * regions. Any thread.
 */
final class CopyLimit {
    private static final long NANOS = 1_000_000_000;

    private final Clock clock;
    private final Scheduler scheduler;
    private long bytesPerSecond;
    private long freeNanos;

    CopyLimit(Clock clock, Scheduler scheduler) {
        this.clock = clock;
        this.scheduler = scheduler;
    }

    /** @param limit the bytes per second; 0 for no limit */
    synchronized void limit(long limit) {
        bytesPerSecond = limit;
    }

    /** Completes when the next message may come after this one. */
    CompletionStage<?> after(PullMessage message) {
        return after(message, _ -> 0);
    }

    /** @param restNanos gives the least time to wait after so many bytes */
    CompletionStage<?> after(PullMessage message, LongUnaryOperator restNanos) {
        long delayNanos = 0;
        if (message instanceof PullMessage.Rows rows) {
            long bytes = rows.deltas().stream().mapToLong(Delta::weightBytes).sum();
            delayNanos = Math.max(delayNanos(bytes), restNanos.applyAsLong(bytes));
        }
        CompletableFuture<Boolean> free = new CompletableFuture<>();
        if (delayNanos > 0) {
            var _ = scheduler.schedule(() -> free.complete(true), delayNanos);
        } else {
            free.complete(true);
        }
        return free;
    }

    private synchronized long delayNanos(long bytes) {
        if (bytesPerSecond == 0) {
            return 0;
        }
        long nowNanos = clock.monotonicNanos();
        freeNanos = Math.max(freeNanos, nowNanos) + bytes * NANOS / bytesPerSecond;
        return freeNanos - nowNanos;
    }
}
