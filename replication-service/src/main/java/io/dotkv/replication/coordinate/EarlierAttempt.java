package io.dotkv.replication.coordinate;

import io.dotkv.kernel.NodeId;

/** What a {@link KeyCatchUp} has found out about earlier attempts of a write. */
public sealed interface EarlierAttempt {
    /** The replica of this node has one, and repeats it for a retry. */
    record At(NodeId node) implements EarlierAttempt {}

    /** None was found. */
    enum NotFound implements EarlierAttempt {
        /** A quorum has answered, and knows none. */
        BY_QUORUM,
        /** Too few replicas have answered, and the level of the write needs a quorum. */
        UNANSWERED,
        /** Nothing is known, and the write may go on: nobody could be asked, or its level needs no quorum. */
        UNCHECKED
    }
}
