package io.dotkv.replication.api;

/** When the changes of a program become durable, and what a fault leaves of them. */
public enum CommitMode {
    /** Each step waits until its own changes are durable. After a fault, only the first steps may have taken effect. */
    EACH_STEP,
    /** Each replica commits its changes at the end. After a fault, any subset of the changes may have taken effect. */
    TRANSACTION,
    /** As {@link #TRANSACTION}, but removals come last, so a fault cannot lose an element that is being moved. */
    SCRIPT,
    /** The home commits all changes in one batch. A fault before that undoes them. */
    ATOMIC
}
