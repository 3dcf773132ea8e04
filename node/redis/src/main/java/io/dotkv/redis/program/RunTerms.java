package io.dotkv.redis.program;

/**
 * How a program runs.
 *
 * @param takesTurns whether it waits for the {@link CommonTurn} before its first latch
 * @param expectsDeadlock whether it looks for a deadlock at once while it waits for its groups
 * @param instantMillis the wall time of the transaction of which it is a step; 0 if it stands alone
 */
public record RunTerms(CommitMode mode, boolean takesTurns, boolean expectsDeadlock, long instantMillis) {

    /** When the changes of a program become durable. */
    public enum CommitMode {
        /** Each step waits for its own changes. */
        EACH_STEP,
        /** Together, at the end. */
        TRANSACTION,
        /** Together, at the end, and the removals after all others. */
        SCRIPT,

        /**
         * Where commands have a home: the changes take effect together at the end, and a fault before that undoes them.
         */
        WHOLE
    }
}
