package io.dotkv.replication.api;

import com.google.common.base.Throwables;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** How an operation ended: it is done, it was not applied, or nobody knows. */
public sealed interface Result<T> {

    /** It has succeeded. */
    record Done<T>(T value) implements Result<T> {}

    /** It has not succeeded. */
    sealed interface Failed<T> extends Result<T> {

        Failure failure();

        /** The same failure, of an operation with another value. */
        @SuppressWarnings("unchecked") // It has no value.
        default <R> Failed<R> retyped() {
            return (Failed<R>) this;
        }
    }

    /** It has changed nothing, and never will. Every read that fails ends so. */
    record NotApplied<T>(Failure failure) implements Failed<T> {}

    /** It may have taken effect, or may take effect later. */
    record Unknown<T>(Failure failure) implements Failed<T> {}

    /** Converts the value, unless it has failed. */
    default <R> Result<R> map(Function<T, R> convert) {
        return flatMap(value -> new Done<>(convert.apply(value)));
    }

    /** The same with a conversion that can fail. */
    default <R> Result<R> flatMap(Function<T, Result<R>> convert) {
        return switch (this) {
            case Done<T>(T value) -> convert.apply(value);
            case Failed<T> failed -> failed.retyped();
        };
    }

    /** The value of an operation that cannot have failed. */
    default T orElseThrow() {
        return switch (this) {
            case Done<T>(T value) -> value;
            case Failed<T> failed -> throw new IllegalStateException(failed.toString());
        };
    }

    /** How a stage has ended, for logs and traces: {@code OK}, {@code CANCELLED}, or the code of its failure. */
    static String statusOf(@Nullable Result<?> result, @Nullable Throwable error) {
        return switch (result) {
            case Done<?> _ -> "OK";
            case Failed<?> failed -> failed.failure().code().name();
            case null ->
                Throwables.getRootCause(Objects.requireNonNull(error)) instanceof CancellationException
                        ? "CANCELLED"
                        : Failure.Code.INTERNAL.name();
        };
    }

    static <T> CompletionStage<Result<T>> done(T value) {
        return CompletableFuture.completedFuture(new Done<>(value));
    }

    static <T> CompletionStage<Result<T>> refused(Failure failure) {
        return CompletableFuture.completedFuture(new NotApplied<>(failure));
    }

    /** Continues after an operation unless it fails. */
    static <T, R> CompletionStage<Result<R>> then(
            CompletionStage<Result<T>> first, Function<T, CompletionStage<Result<R>>> next) {
        return first.thenCompose(result -> switch (result) {
            case Done<T>(T value) -> next.apply(value);
            case Failed<T> failed -> CompletableFuture.completedFuture(failed.retyped());
        });
    }

    /** Returns a stage that depends on another, and cancels that when it is cancelled. */
    static <T> CompletionStage<T> cancelling(CompletionStage<?> source, CompletionStage<T> dependent) {
        var _ = dependent.whenComplete((value, error) -> {
            if (error instanceof CancellationException) {
                source.toCompletableFuture().cancel(false);
            }
        });
        return dependent;
    }
}
