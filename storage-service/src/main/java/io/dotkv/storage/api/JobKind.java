package io.dotkv.storage.api;

/** The background jobs of a replica. Jobs that have waited equally long run in this order. */
public enum JobKind {
    /** Removes the surplus attempts of retried writes. */
    SETTLE,
    /** Removes from residual contexts what the clock implies. */
    STRIP,
    /** Promises and completes the retirement of earlier actors. */
    RETIRE,
    /** Drops the log records that all replicas have. */
    PRUNE,
    /** Drops old request ids. */
    FORGET_IDS,
    /** Ends waits, latches and receipts whose time is over, and shares out memory. */
    TIMERS,
    /** Finds the strict keys that expire soon. */
    FIND_DUE,
    /** Tells listeners of keys that have expired. */
    TELL_EXPIRED,
    /** Drops the oldest records of a history that is too large. */
    TRIM_HISTORY,
    /** Removes expired values, and the rows of deleted collections. */
    EXPIRE
}
