package io.dotkv.client.call;

/** How many replicas of a key must take part in a call. */
public enum Consistency {
    ONE,
    TWO,
    /** A majority. A read at this level sees every write that was acknowledged at it. */
    QUORUM,
    ALL,
    /** A majority of those in the zone of the node that coordinates the call. */
    LOCAL_QUORUM
}
