package io.dotkv.client.call;

/** How many replicas of a key must take part in a call. */
public enum Consistency {
    ONE,
    TWO,
    /** A majority. A read at this level sees every write that was acknowledged at it. */
    QUORUM,
    ALL,
    /** A majority of those in the region of the node that coordinates the call; without regions, in its zone. */
    LOCAL_QUORUM,
    /**
     * For writes: a majority in each region, so that a read at {@link #LOCAL_QUORUM} sees the write everywhere. Without
     * regions it is {@link #QUORUM}. A view with this level reads at {@link #DEFAULT}.
     */
    EACH_QUORUM,
    /** The cluster chooses: {@link #LOCAL_QUORUM} if it has regions, and else {@link #QUORUM}. */
    DEFAULT
}
