package io.dotkv.replication.api;

/** When the changes of a program become durable, and what a fault leaves of them. */
public enum CommitMode {
    /** Each step waits until its own changes are durable. After a fault, only the first steps may have taken effect. */
    EACH_STEP,
    /**
     * All changes are committed at the end, each by its replica. After a fault, any subset of them may have taken
     * effect.
     */
    TRANSACTION,
    /**
     * As {@link #TRANSACTION}, but removals come after all other changes, so a fault loses no element that is moved.
     */
    SCRIPT,
    /** The home commits all changes in one batch. A fault before that undoes them. */
    ATOMIC
}
