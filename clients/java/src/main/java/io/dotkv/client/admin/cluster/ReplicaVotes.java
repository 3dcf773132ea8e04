package io.dotkv.client.admin.cluster;

import java.util.Set;

/**
 * What a storage says of the votes of its replicas. A replica that catches up has no vote, and counts in no quorum.
 *
 * @param partitions how many partitions it holds
 * @param notVoting how many of them have no vote
 * @param withoutVote the numbers of these partitions; empty from a node that tells only how many they are
 * @param withoutLocalVote those of them that do not count for {@code LOCAL_QUORUM} either
 * @param hasUnreadableFiles whether a part of its files is unreadable
 */
public record ReplicaVotes(
        int partitions,
        int notVoting,
        Set<Integer> withoutVote,
        Set<Integer> withoutLocalVote,
        boolean hasUnreadableFiles) {
    /** Whether it is known which partitions have no vote. */
    boolean isExact() {
        return withoutVote.size() == notVoting;
    }
}
