package io.dotkv.storage.api;

import io.dotkv.kernel.PartitionId;
import java.util.concurrent.TimeUnit;

/**
 * What a coordinator asks of one replica in a {@link HomeCall.Poll}.
 *
 * @param expected the replica acts only if this is the epoch that it has promised last
 * @param next the epoch to promise; {@link HomeEpoch#NONE} for the actions that promise none
 */
public record EpochRequest(PartitionId partition, Action action, HomeEpoch expected, HomeEpoch next) {

    /** For how long after sending {@link Action#LEASE} a coordinator may rely on it. */
    public static final long LEASE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** For how long after the first {@link Action#RESIGN} a home holds up new commands at most. */
    public static final long DRAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The same for a home that some node cannot use. It outlasts the latches that this node has left there. */
    public static final long URGENT_DRAIN_NANOS = 4 * DRAIN_NANOS;

    /** The order of the constants is a part of the wire format. */
    public enum Action {
        /** Refuse each {@link #PROMISE} for the time of a lease. With {@link HomeEpoch#NONE}, only report. */
        LEASE,
        /** Promise the next epoch, which ends all earlier ones. */
        PROMISE,
        /**
         * Promise the next epoch, in which the commands of the expected one still count. The next home has all their
         * changes, and no other home runs further commands. So no lease stands in the way.
         */
        INHERIT,
        /** As the home, let the running programs end, and then run no more commands of the epoch. */
        RESIGN
    }

    public EpochRequest(PartitionId partition, Action action, HomeEpoch expected) {
        this(partition, action, expected, HomeEpoch.NONE);
    }
}
