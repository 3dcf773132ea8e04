package io.dotkv.client.admin.cluster;

import java.time.Duration;
import java.util.OptionalInt;

/**
 * A member, as some node sees it.
 *
 * @param node its name
 * @param number its number, which is never used again; empty until the cluster has admitted it
 * @param health whether it answers
 * @param addresses where other members call it
 * @param incarnation grows at each of its starts, and when it refutes a suspicion
 * @param partitions how many partitions it holds
 * @param since the time since its health has changed
 * @param noticedBy the node that noticed this change
 * @param reason the reason of this change, for people
 * @param zone its rack or data centre; empty if it has none
 * @param capacity its share of the data relative to other members; empty until the cluster has admitted it
 * @param isLeaving whether its partitions move to others, so that it can leave
 */
public record MemberInfo(
        String node,
        OptionalInt number,
        Health health,
        Addresses addresses,
        long incarnation,
        int partitions,
        Duration since,
        String noticedBy,
        String reason,
        String zone,
        OptionalInt capacity,
        boolean isLeaving) {
    /** What the failure detector says of a member. */
    public enum Health {
        /** It answers probes. */
        ALIVE,
        /** It did not answer probes, and is declared dead unless it refutes. */
        SUSPECT,
        /** It was declared dead. It can return at any time. */
        DEAD,
        /** It was stopped in order, and is expected to return. One that left for good is a {@link DepartedNode}. */
        LEFT,
        /** A state that this library does not know. */
        UNKNOWN
    }

    /**
     * The {@code host:port} of each layer of a member; empty for a layer that it does not run. All are equal if it is
     * one process.
     *
     * @param storage of the storage layer
     * @param gossip of the gossip layer
     * @param cluster of the cluster layer
     * @param replication of the replication layer, which serves keys
     */
    public record Addresses(String storage, String gossip, String cluster, String replication) {}
}
