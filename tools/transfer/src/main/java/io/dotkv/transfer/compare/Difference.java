package io.dotkv.transfer.compare;

import io.dotkv.client.data.Bytes;

/**
 * The first difference that was found in a key. The sentence shows no values.
 *
 * @param database of the source
 */
record Difference(int database, Bytes key, Reason reason, String sentence) {

    /** The names are part of the output. */
    enum Reason {
        /** Only the source has the key. */
        MISSING,
        /** Only the target has the key. */
        EXTRA,
        TYPE,
        CONTENT,
        EXPIRY,
        /** A server has answered with an error, or the key has the type of a module. */
        UNREADABLE
    }
}
