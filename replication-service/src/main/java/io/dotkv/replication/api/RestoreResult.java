package io.dotkv.replication.api;

/** What a restore has done with a row. */
public enum RestoreResult {
    WRITTEN,
    /** The cluster has the same contents. */
    EQUAL,
    /** The cluster has other contents, which stay. */
    KEPT,
    EXPIRED,
    /** An earlier call has passed it. */
    DONE_BEFORE,
    /** A sequence was raised. */
    SEQUENCE,
    /** A lease, lock or consumer group. These are valid only in their own cluster and time. */
    SESSION,
    /** It has no key with the prefix. */
    NOT_SELECTED
}
