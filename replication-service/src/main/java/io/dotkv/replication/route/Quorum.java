package io.dotkv.replication.route;

/**
 * How many replicas must do something: enough of one group, and while their partition moves, also enough of another. A
 * bit stands for each replica, by its index in the request.
 *
 * @param group the replicas that count; with none the quorum cannot be reached
 * @param required how many of them are enough, from 1
 * @param other a second group; 0 when there is none
 * @param otherRequired how many of those are enough
 */
public record Quorum(long group, int required, long other, int otherRequired) {
    /** The most replicas that can be counted. */
    static final int MAX_REPLICAS = 63;

    public Quorum {
        if (group < 0 || other < 0 || required < 1) {
            throw new IllegalArgumentException("cannot count " + required + " of the replicas "
                    + Long.toBinaryString(group) + " and " + Long.toBinaryString(other));
        }
    }

    /** Whether these replicas are enough. */
    public boolean isReachedBy(long replicas) {
        return Long.bitCount(replicas & group) >= required && Long.bitCount(replicas & other) >= otherRequired;
    }
}
