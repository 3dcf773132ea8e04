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
    /**
     * A majority of the replicas in the region of the node that coordinates the request; without regions, in its zone.
     */
    LOCAL_QUORUM,
    /** A majority of the replicas in each region. For writes. */
    EACH_QUORUM,
    /** What a request gets that names no level: {@link #LOCAL_QUORUM} with regions, and {@link #QUORUM} without. */
    DEFAULT;

    /** Whether a request at this level concerns only the own region, in a cluster that has regions. */
    public boolean isLocalWithRegions() {
        return this == LOCAL_QUORUM || this == DEFAULT || this == ONE;
    }

    /** The level that this one stands for in a cluster with or without regions. */
    public Consistency in(boolean hasRegions) {
        return this == DEFAULT && hasRegions
                ? LOCAL_QUORUM
                : this == DEFAULT || (this == EACH_QUORUM && !hasRegions) ? QUORUM : this;
    }

    /**
     * The number of replicas that must take part, of those that count at this level; more than there are when the level
     * cannot be reached at all.
     */
    public int required(int replicas) {
        return switch (this) {
            case ONE -> 1;
            case TWO -> 2;
            case QUORUM, LOCAL_QUORUM, EACH_QUORUM, DEFAULT -> replicas / 2 + 1;
            case ALL -> replicas;
        };
    }
}
