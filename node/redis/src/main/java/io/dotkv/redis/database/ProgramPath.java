package io.dotkv.redis.database;

import io.dotkv.replication.api.CommitMode;
import io.dotkv.replication.api.StagedWrites;

/**
 * Chooses how a program runs in an available database, at the node that runs it. {@code docs/internals/commands.md}
 * has all paths.
 *
 * @param hasHome whether one node runs the commands of all partitions
 */
record ProgramPath(Scope scope, boolean hasHome) {
    /**
     * The most groups of keys (keys with the same tag) that a program latches if commands have no home. A program with
     * more groups runs without isolation.
     */
    static final int MAX_LATCHED_GROUPS = 256;

    /** Whether a program with this number of groups acquires latches. If not, it is not isolated as a whole. */
    boolean isLatched(int groups) {
        return scope.isSeparable() ? groups <= 1 && scope.keys().size() != 1 : groups <= maxGroups();
    }

    int maxGroups() {
        return hasHome ? StagedWrites.MAX_ATOMIC_WRITES : MAX_LATCHED_GROUPS;
    }

    CommitMode commit() {
        return hasHome ? CommitMode.ATOMIC : scope.commit();
    }

    /**
     * Whether a program first acquires the common latch. A script or transaction does so if it may deadlock over keys
     * that it does not name.
     */
    boolean takesCommonLatch(DeadlockHistory deadlocks, long nowNanos) {
        return scope.commit() != CommitMode.EACH_STEP
                && scope.writes()
                && (scope.keys().isEmpty()
                        || (!scope.script().isEmpty() && deadlocks.contains(scope.script(), nowNanos)));
    }
}
