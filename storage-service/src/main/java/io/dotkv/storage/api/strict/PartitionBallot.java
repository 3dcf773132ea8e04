package io.dotkv.storage.api.strict;

import java.util.Comparator;

/**
 * A Paxos ballot for all strict keys of a partition. The first three components order ballots.
 *
 * @param epoch a version of the cluster's agreed state. A process refuses epochs from before its boot
 * @param round counts the ballots of an epoch, from 1
 * @param node the number of the node whose replica proposes under it; 0 for a floor
 * @param placement the version of the partition's placement in that epoch. The ballot is valid under no other
 */
public record PartitionBallot(long epoch, long round, int node, long placement) implements Comparable<PartitionBallot> {
    /** Below all others. */
    public static final PartitionBallot NONE = floor(0);

    private static final Comparator<PartitionBallot> ORDER = Comparator.comparingLong(PartitionBallot::epoch)
            .thenComparingLong(PartitionBallot::round)
            .thenComparingInt(PartitionBallot::node);

    /** Above all ballots of earlier epochs, and below all of this one. */
    public static PartitionBallot floor(long epoch) {
        return new PartitionBallot(epoch, 0, 0, 0);
    }

    public boolean isAbove(PartitionBallot other) {
        return compareTo(other) > 0;
    }

    public PartitionBallot max(PartitionBallot other) {
        return other.isAbove(this) ? other : this;
    }

    @Override
    public int compareTo(PartitionBallot other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return epoch + "." + round + "@" + node;
    }
}
