package io.dotkv.replication.api;

/**
 * The number of replicas of a key's partition that must take part in a request. Counted over the replicas of the
 * layout, never over those that happen to be alive: otherwise two requests could both reach their level without a
 * replica in common.
 */
public enum Consistency {
    /** One replica. */
    ONE,
    /** Two replicas. */
    TWO,
    /** A majority of the replicas. */
    QUORUM,
    /** All replicas. */
    ALL,
    /** A majority of the replicas in the zone of the node that coordinates the request. */
    LOCAL_QUORUM;

    /**
     * The number of replicas that must take part, of those that count at this level; more than there are when the level
     * cannot be reached at all.
     */
    public int required(int replicas) {
        return switch (this) {
            case ONE -> 1;
            case TWO -> 2;
            case QUORUM, LOCAL_QUORUM -> replicas / 2 + 1;
            case ALL -> replicas;
        };
    }
}
