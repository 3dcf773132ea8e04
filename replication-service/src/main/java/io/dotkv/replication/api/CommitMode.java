package io.dotkv.replication.api;

/** When the changes of a program become durable, and what a fault leaves of them. */
public enum CommitMode {
    /**
     * The program waits until the changes of its commands are durable before it sends further commands. A fault can
     * leave the earlier commands applied and the later ones not.
     */
    EACH_STEP,
    /**
     * At the end of the program, each preferred replica commits the changes of its own keys. After a fault, any subset
     * of the changes may have taken effect.
     */
    TRANSACTION,
    /**
     * As {@link #TRANSACTION}, but removals of elements, as by {@code LPOP}, are carried out after the other changes.
     * If a script moves an element to another key, a fault can leave it in both keys, but cannot lose it.
     */
    SCRIPT,
    /** The home commits all changes in one batch. A fault before that undoes them. */
    ATOMIC
}
