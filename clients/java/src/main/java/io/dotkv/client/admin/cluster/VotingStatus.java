package io.dotkv.client.admin.cluster;

import java.util.OptionalInt;

/**
 * How far the replicas of a node that is up count in quorums.
 *
 * @param partitions how many partitions it holds; 0 while it waits for them, and empty if its storage does not answer
 * @param notVoting how many of them should vote, and still catch up
 * @param hasUnreadableFiles whether a part of its files is unreadable. Its next start rebuilds them.
 */
public record VotingStatus(OptionalInt partitions, int notVoting, boolean hasUnreadableFiles) {
    /** Whether it can be read and written, as far as is known. */
    boolean works() {
        return partitions.isEmpty() || notVoting < partitions.getAsInt();
    }

    /** Whether all its partitions are known to vote, and can be read. */
    public boolean isComplete() {
        return partitions.orElse(0) > 0 && notVoting == 0 && !hasUnreadableFiles;
    }
}
