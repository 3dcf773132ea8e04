package io.dotkv.replication.grpc;

import com.google.rpc.Status;
import io.dotkv.replication.grpc.codec.FailureException;

/**
 * Collects the results of a batch, in any order. An exception ends the whole call. One thread at a time.
 *
 * @param <R> the response of one operation
 * @param <T> the response of the batch
 */
interface BatchResults<R, T> {
    /** How many operations may be in flight. */
    default int inFlight() {
        return 128;
    }

    /** Whether no further operation may begin. */
    default boolean isFull() {
        return false;
    }

    void done(int index, R response) throws FailureException;

    void failed(int index, Status status) throws FailureException;

    /** The answer, when all operations that began have ended. */
    T answer() throws FailureException;
}
