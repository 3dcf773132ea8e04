package io.dotkv.redis.database;

import io.dotkv.replication.api.StagedWrites;

/**
 * Chooses how a program runs in an available database, at the node that runs it. {@code docs/internals/commands.md}
 * has all paths.
 */
record ProgramPath(Scope scope, Reach reach) {
    /** How many homes run the commands of the program. */
    enum Reach {
        ONE_FOR_ALL,
        /** The keys that the program names have one home, but it may use others. */
        ONE_FOR_NAMED,
        SEVERAL
    }

    /** Whether the program is a {@link ResumableCommand}. */
    boolean resumes() {
        return hasHome()
                && scope.writes()
                && (scope.form() == Scope.Form.COMMAND || scope.form() == Scope.Form.TWO_DATABASES);
    }

    boolean hasHome() {
        return reach != Reach.SEVERAL;
    }

    /**
     * The most groups of keys (keys with the same hash tag, the part of a key in braces) that a program latches. A
     * program with more groups runs without isolation.
     */
    static final int MAX_LATCHED_GROUPS = StagedWrites.MAX_ATOMIC_WRITES;

    /**
     * Whether a program with this number of groups acquires latches. If not, it is not isolated as a whole. A program
     * is <i>separable</i> if its commands may run independently, as those of {@code MSET} may. Such a program is
     * latched only if its keys are in one group. With a single key it is one command, which needs no latch.
     */
    boolean isLatched(int groups) {
        return scope.isSeparable() ? groups <= 1 && scope.keys().size() != 1 : groups <= MAX_LATCHED_GROUPS;
    }

    /**
     * Whether a program first acquires the common latch. A script or transaction that writes does so if it may deadlock
     * over keys that it does not name. That is assumed if it names no keys at all, or if the same script has lately
     * risked a deadlock.
     */
    boolean takesCommonLatch(DeadlockHistory deadlocks, long nowNanos) {
        return scope.form() != Scope.Form.COMMAND
                && scope.form() != Scope.Form.PLAIN_TRANSACTION
                && scope.writes()
                && (scope.keys().isEmpty()
                        || (!scope.script().isEmpty() && deadlocks.contains(scope.script(), nowNanos)));
    }
}
