package io.dotkv.storage.shard;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Tells those who wait that the replicas of a storage have changed. While nobody waits, a change costs one volatile
 * read.
 *
 * <p>A reader takes {@link #next} and then reads the replicas; a writer shows its change and then calls {@link #fire}.
 * So either the reader sees the change, or the writer sees the reader.
 *
 * <p>Any thread.
 */
public final class ChangeSignal {
    private final AtomicReference<@Nullable CompletableFuture<Boolean>> awaited = new AtomicReference<>();

    /** Completes with the next change, on the thread that makes it. */
    public CompletionStage<?> next() {
        CompletableFuture<Boolean> fresh = new CompletableFuture<>();
        return Objects.requireNonNullElse(awaited.compareAndExchange(null, fresh), fresh);
    }

    public void fire() {
        CompletableFuture<Boolean> waiting = awaited.get() == null ? null : awaited.getAndSet(null);
        if (waiting != null) {
            waiting.complete(true);
        }
    }
}
