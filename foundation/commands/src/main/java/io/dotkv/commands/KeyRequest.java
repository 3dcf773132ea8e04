package io.dotkv.commands;

import io.dotkv.kernel.Key;

/**
 * What a coordinator asks of the replica of one key. Requests of all three kinds can share a call, and run in order.
 */
public sealed interface KeyRequest permits Command, LatchRequest, ConfirmRequest {
    Key key();

    /** Whether the request can change the value of its key. */
    default boolean writes() {
        return false;
    }

    /** The number of words after the key, by which a replica estimates the work. */
    default int argumentCount() {
        return 0;
    }

    /** About how much memory the request holds. */
    default long sizeBytes() {
        return 128L + key().bytes().length();
    }
}
