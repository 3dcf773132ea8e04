package io.dotkv.replication.batch;

import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import java.util.Optional;

/**
 * Collects the results of a batch, in any order. One thread at a time.
 *
 * @param <R> the value of one operation
 * @param <T> the value of the batch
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

    /** Takes the result of an operation. A failure ends the whole batch. */
    Optional<Failure> ended(int index, Result<R> result);

    /** The answer, when all operations that began have ended. */
    T answer();
}
