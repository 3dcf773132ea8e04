package io.dotkv.transfer.redis;

/** A key is left out. The import goes on. */
public final class NotImported extends RuntimeException {

    private final Why why;

    /** The names are part of the output. */
    enum Why {
        /** The type of a module, or a stream while the cluster is upgraded. */
        TYPE,
        /** While the cluster is upgraded. */
        FIELD_EXPIRY,
        TOO_LARGE,
        /** A strict key must be text. */
        BINARY_KEY,
        /** The source has answered with an error. */
        UNREADABLE,
        /** By the cluster. */
        REFUSED
    }

    NotImported(Why why, String sentence) {
        super(sentence, null, false, false);
        this.why = why;
    }

    Why why() {
        return why;
    }
}
