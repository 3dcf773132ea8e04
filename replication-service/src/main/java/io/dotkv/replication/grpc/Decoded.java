package io.dotkv.replication.grpc;

import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.grpc.codec.FailureException;
import io.dotkv.replication.grpc.codec.StatusTable;

/**
 * A request as an operation, with the way from its result to the response.
 *
 * @param tellsOutcome whether a failure says if it may have been applied
 * @param requestId as the client knows it
 */
public record Decoded<R, T>(
        Operation<R> operation, Encode<Result<R>, Result<T>> encode, boolean tellsOutcome, String requestId) {

    /** With the request id of the operation. */
    public Decoded(Operation<R> operation, Encode<Result<R>, Result<T>> encode, boolean tellsOutcome) {
        this(operation, encode, tellsOutcome, operation.requestId());
    }

    /** Writes a value as a message, unless the client cannot take it. */
    @FunctionalInterface
    public interface Encode<V, M> {
        M encode(V value) throws FailureException;
    }

    /** An operation whose failure tells no outcome. */
    public static <R, T> Decoded<R, T> read(Operation<R> operation, Encode<R, T> encode) {
        return new Decoded<>(operation, result -> encoded(result, encode), false);
    }

    public static <R, T> Decoded<R, T> write(Operation<R> operation, Encode<R, T> encode) {
        return new Decoded<>(operation, result -> encoded(result, encode), true);
    }

    private static <R, T> Result<T> encoded(Result<R> result, Encode<R, T> encode) throws FailureException {
        return switch (result) {
            case Result.Done<R>(R value) -> new Result.Done<>(encode.encode(value));
            case Result.Failed<R> failed -> failed.retyped();
        };
    }

    /** How the client is told of a failure. */
    public com.google.rpc.Status status(Result.Failed<?> failed) {
        return tellsOutcome ? StatusTable.ofWrite(failed, requestId) : StatusTable.of(failed);
    }
}
