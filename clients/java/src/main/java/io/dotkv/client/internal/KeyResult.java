package io.dotkv.client.internal;

/** The result of one operation of a batch. */
public sealed interface KeyResult<R> {
    /** The operation succeeded. */
    record Done<R>(R response) implements KeyResult<R> {}

    /** The operation failed, alone or with its whole call. */
    record Failed<R>(CallFailed failure) implements KeyResult<R> {}
}
