package io.dotkv.storage.replica;

import java.util.concurrent.TimeUnit;

/**
 * Decides in which seconds a replica needs its background jobs. It needs them in each second while it is in use, and
 * for a while afterwards. Then it <i>rests</i>: it gets one round of them for each report of a peer, and one now and
 * then for what only time makes due, such as the age of request ids.
 *
 * <p>One thread, the shard's.
 */
final class ReplicaRest {
    /**
     * For how long a replica is visited each second after its last use. That is longer than the quiet time after which
     * its log is pruned.
     */
    static final long AWAKE_NANOS = TimeUnit.SECONDS.toNanos(30);

    static final long LONGEST_REST_NANOS = TimeUnit.SECONDS.toNanos(10);

    private boolean isUsed = true;
    private long usedNanos;
    private long visitedNanos;

    /** The replica has changed, or a job has found work in it. */
    void interrupt() {
        isUsed = true;
    }

    /**
     * Whether the jobs are to visit the replica in this second. Called once for each second.
     *
     * @param hasNews whether there is a reason for one visit
     */
    boolean takesVisit(boolean hasNews, long nowNanos) {
        if (isUsed) {
            isUsed = false;
            usedNanos = nowNanos;
        }
        boolean isVisited =
                hasNews || nowNanos - usedNanos < AWAKE_NANOS || nowNanos - visitedNanos >= LONGEST_REST_NANOS;
        visitedNanos = isVisited ? nowNanos : visitedNanos;
        return isVisited;
    }
}
