package io.dotkv.redis.connection;

import io.dotkv.storage.api.DatabaseSize;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The sizes of the databases for {@code INFO}. Many libraries send {@code INFO} on each new connection, so one sample
 * is taken at a time, it is reused, and nobody waits long for it. Any thread.
 */
final class KeyspaceEstimate {

    private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_REUSE_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long PATIENCE_MILLIS = 500;

    /** A sample is reused for so many times as long as it has taken. */
    private static final int REUSE_FACTOR = 20;

    private final Supplier<CompletionStage<List<DatabaseSize>>> sampler;
    private CompletableFuture<List<DatabaseSize>> answer = CompletableFuture.completedFuture(List.of());
    private List<DatabaseSize> last = List.of();
    private boolean isSampling;
    private long dueNanos = System.nanoTime();

    KeyspaceEstimate(Supplier<CompletionStage<List<DatabaseSize>>> sampler) {
        this.sampler = sampler;
    }

    synchronized CompletionStage<List<DatabaseSize>> get() {
        long nowNanos = System.nanoTime();
        if (!isSampling && nowNanos - dueNanos >= 0) {
            isSampling = true;
            answer = sampler.get()
                    .handle((sizes, _) -> sampled(sizes, nowNanos))
                    .toCompletableFuture()
                    .copy()
                    .completeOnTimeout(last, PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
        }
        return isSampling ? answer : CompletableFuture.completedFuture(last);
    }

    private synchronized List<DatabaseSize> sampled(@Nullable List<DatabaseSize> sizes, long beganNanos) {
        long nowNanos = System.nanoTime();
        dueNanos = nowNanos + Math.clamp(REUSE_FACTOR * (nowNanos - beganNanos), REUSE_NANOS, MAX_REUSE_NANOS);
        isSampling = false;
        last = sizes != null ? sizes : last;
        return last;
    }
}
