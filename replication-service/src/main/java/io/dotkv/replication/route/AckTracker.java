package io.dotkv.replication.route;

/**
 * Counts the answers of the replicas of one request, and determines whether its consistency level is reached. Replicas
 * are numbered in the order in which the request names them. Answers count once: a replica's first one stands. Those of
 * replicas that do not count for the level change nothing.
 *
 * <p>Legal transitions: {@code PENDING → SATISFIED} or {@code PENDING → IMPOSSIBLE}; both are final, unless an answer
 * is {@linkplain #retract retracted}.
 *
 * <p>One thread at a time.
 */
public final class AckTracker {
    public enum State {
        /** More answers are needed and may come. */
        PENDING,
        /** The level is reached. */
        SATISFIED,
        /** Too many replicas failed: the level cannot be reached any more. */
        IMPOSSIBLE
    }

    private final Quorum quorum;
    private long done;
    private long failed;

    public AckTracker(Quorum quorum) {
        this.quorum = quorum;
    }

    /** The replica did what was asked of it. */
    public void done(int replica) {
        done |= bit(replica) & ~failed;
    }

    /** The replica did not, or did not say so. */
    public void failed(int replica) {
        failed |= bit(replica) & ~done;
    }

    /** The answer of the replica has turned out to be wrong: it counts as failed. */
    public void retract(int replica) {
        done &= ~bit(replica);
        failed |= bit(replica);
    }

    public boolean isDone(int replica) {
        return (done >>> replica & 1) != 0;
    }

    public boolean hasFailed(int replica) {
        return (failed >>> replica & 1) != 0;
    }

    public State state() {
        if (quorum.isReachedBy(done)) {
            return State.SATISFIED;
        }
        return quorum.isReachedBy(~failed) ? State.PENDING : State.IMPOSSIBLE;
    }

    /** Whether the level is reached when these replicas do it as well. */
    public boolean isReachedWith(long others) {
        return quorum.isReachedBy(done | others);
    }

    /** Whether the level is reached when those of these replicas that have not failed do it as well. */
    public boolean canBeReachedWith(long others) {
        return isReachedWith(others & ~failed);
    }

    private long bit(int replica) {
        if (replica < 0 || replica >= Quorum.MAX_REPLICAS) {
            throw new IllegalArgumentException("there is no replica " + replica);
        }
        return 1L << replica;
    }
}
