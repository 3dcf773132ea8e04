package io.dotkv.redis.connection;

import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.storage.api.DatabaseSize;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The sizes of the databases for {@code INFO}. Many libraries send {@code INFO} on each new connection, so one sample
 * is taken at a time, it is reused, and nobody waits long for it. If a sample is late or fails, the one before it
 * stands in, but only for two minutes. Any thread.
 */
final class KeyspaceEstimate {

    private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_REUSE_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long MAX_AGE_NANOS = TimeUnit.MINUTES.toNanos(2);
    private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The wait for a sample if no earlier one can stand in. Some libraries give up a new connection after 3 s. */
    private static final long LONG_PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A sample is reused for so many times as long as it has taken. */
    private static final int REUSE_FACTOR = 20;

    private final Supplier<CompletionStage<List<DatabaseSize>>> sampler;
    private final LongSupplier monotonicNanos;

    /** Completes when the present sample has ended, or when nobody is to wait for it any longer. */
    private CompletableFuture<Boolean> awaited = CompletableFuture.completedFuture(true);

    private @Nullable Sample last;
    private boolean isSampling;
    private long dueNanos;

    private record Sample(List<DatabaseSize> sizes, long beganNanos) {}

    KeyspaceEstimate(Supplier<CompletionStage<List<DatabaseSize>>> sampler, LongSupplier monotonicNanos) {
        this.sampler = sampler;
        this.monotonicNanos = monotonicNanos;
        this.dueNanos = monotonicNanos.getAsLong();
    }

    /**
     * Gives no sizes if no recent sample can be had in time.
     *
     * @param timer ends the wait for a sample that this call begins
     */
    synchronized CompletionStage<List<DatabaseSize>> get(Scheduler timer) {
        long nowNanos = monotonicNanos.getAsLong();
        if (!isSampling && nowNanos - dueNanos >= 0) {
            isSampling = true;
            CompletableFuture<Boolean> over = new CompletableFuture<>();
            awaited = over;
            boolean hasStandIn = recentAt(nowNanos + LONG_PATIENCE_NANOS) != null;
            timer.schedule(() -> over.complete(false), hasStandIn ? PATIENCE_NANOS : LONG_PATIENCE_NANOS);
            var _ = sampler.get().whenComplete((sizes, _) -> {
                sampled(sizes, nowNanos);
                over.complete(true);
            });
        }
        return awaited.thenApply(_ -> {
            Sample recent = recentAt(monotonicNanos.getAsLong());
            return recent == null ? List.of() : recent.sizes;
        });
    }

    private synchronized @Nullable Sample recentAt(long nanos) {
        return last != null && nanos - last.beganNanos < MAX_AGE_NANOS ? last : null;
    }

    /** @param sizes null if the sample has failed */
    private synchronized void sampled(@Nullable List<DatabaseSize> sizes, long beganNanos) {
        long nowNanos = monotonicNanos.getAsLong();
        dueNanos = nowNanos + Math.clamp(REUSE_FACTOR * (nowNanos - beganNanos), REUSE_NANOS, MAX_REUSE_NANOS);
        isSampling = false;
        last = sizes != null ? new Sample(sizes, beganNanos) : last;
    }
}
