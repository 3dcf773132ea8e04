package io.dotkv.replication.route;

import org.jspecify.annotations.Nullable;

/**
 * How many replicas must do something: enough of each of some groups. There are several groups while a partition moves,
 * and for a level that asks each region. A bit stands for each replica, by its index in the request.
 *
 * @param group the replicas that count; with none the quorum cannot be reached
 * @param required how many of them are enough, from 1
 * @param also the further groups; null when there are none
 */
public record Quorum(long group, int required, @Nullable Quorum also) {
    /** The most replicas that can be counted. */
    static final int MAX_REPLICAS = 63;

    public Quorum {
        if (group < 0 || required < 1) {
            throw new IllegalArgumentException(
                    "cannot count " + required + " of the replicas " + Long.toBinaryString(group));
        }
    }

    /** Of one group. */
    public Quorum(long group, int required) {
        this(group, required, null);
    }

    /** Whether these replicas are enough. */
    public boolean isReachedBy(long replicas) {
        return Long.bitCount(replicas & group) >= required && (also == null || also.isReachedBy(replicas));
    }

    /** The replicas of all groups. */
    public long counting() {
        return also == null ? group : group | also.counting();
    }

    /** The first group of which these replicas are too few, or else the last. */
    Quorum firstMissedBy(long replicas) {
        return also == null || Long.bitCount(replicas & group) < required ? this : also.firstMissedBy(replicas);
    }
}
