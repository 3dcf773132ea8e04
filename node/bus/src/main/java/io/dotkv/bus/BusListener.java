package io.dotkv.bus;

import io.dotkv.kernel.Bytes;

/** Receives messages, on the thread of their publisher or of their stream. It must not block. */
@FunctionalInterface
public interface BusListener {

    /** @param name what it was published to, which differs from what was subscribed only for a pattern */
    void received(Bytes name, Bytes payload);

    /** Another node has told of its interest in the same topic. */
    default void othersChanged() {}

    /**
     * The key may have got elements in another region. They can reach the replicas of this region later than this call.
     */
    default void changedAfar() {}

    /** Messages of {@link Topic#INVALIDATIONS} may have been lost, because a link has broken or a member has come. */
    default void lost() {}
}
