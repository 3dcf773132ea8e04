package io.dotkv.client.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Function;

/** Combinations of futures in which a cancellation reaches the call. */
public final class Stages {
    private Stages() {}

    /** As {@code thenApply}. */
    public static <T, U> CompletableFuture<U> map(CompletableFuture<T> call, Function<? super T, ? extends U> result) {
        return cancelling(call, call.thenApply(result));
    }

    /** For a call whose answer tells nothing. */
    public static CompletableFuture<Void> done(CompletableFuture<?> call) {
        return cancelling(call, call.thenRun(() -> {}));
    }

    /** As {@code thenCompose}. */
    public static <T, U> CompletableFuture<U> then(
            CompletableFuture<T> call, Function<? super T, CompletableFuture<U>> next) {
        CompletableFuture<U> result = cancelling(call, new CompletableFuture<>());
        forward(
                call.thenCompose(value -> {
                    CompletableFuture<U> second = next.apply(value);
                    var unused = cancelling(second, result);
                    return second;
                }),
                result);
        return result;
    }

    /** Makes the cancellation of a stage cancel the call that it waits for. */
    public static <U> CompletableFuture<U> cancelling(Future<?> call, CompletableFuture<U> stage) {
        var unused = stage.whenComplete((value, thrown) -> {
            if (stage.isCancelled()) {
                call.cancel(false);
            }
        });
        return stage;
    }

    /** Completes one future as another ends. */
    public static <T> void forward(CompletionStage<? extends T> from, CompletableFuture<T> to) {
        var unused = from.whenComplete((value, thrown) -> {
            if (thrown == null) {
                to.complete(value);
            } else {
                to.completeExceptionally(causeOf(thrown));
            }
        });
    }

    /** What a stage failed with, without the wrapper that dependent stages add. */
    public static Throwable causeOf(Throwable thrown) {
        Throwable cause = thrown.getCause();
        return thrown instanceof CompletionException && cause != null ? cause : thrown;
    }
}
