package io.dotkv.replication.api;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The result of an operation on strict keys or feeds. */
public sealed interface Result<T> {
    /** It has succeeded. */
    record Done<T>(T value) implements Result<T> {}

    /**
     * It failed.
     *
     * @param isUnknown whether this call may have taken effect, or may take effect later
     */
    record Failed<T>(Failure failure, boolean isUnknown) implements Result<T> {}

    static <T> CompletionStage<Result<T>> done(T value) {
        return CompletableFuture.completedFuture(new Done<>(value));
    }

    static <T> CompletionStage<Result<T>> refused(Failure failure) {
        return CompletableFuture.completedFuture(new Failed<>(failure, false));
    }

    /** Continues after an operation unless it fails. */
    static <T, R> CompletionStage<Result<R>> then(
            CompletionStage<Result<T>> first, Function<T, CompletionStage<Result<R>>> next) {
        return first.thenCompose(result -> switch (result) {
            case Done<T>(T value) -> next.apply(value);
            case Failed<T>(Failure failure, boolean isUnknown) ->
                CompletableFuture.completedFuture(new Failed<R>(failure, isUnknown));
        });
    }
}
