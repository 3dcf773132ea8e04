package io.dotkv.replication.api;

import io.dotkv.kernel.Bytes;
import io.dotkv.replication.api.ReplicationStatus.GroupStatus;
import io.dotkv.storage.api.feed.FeedFilter;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A consumer group in a list.
 *
 * @param owner empty if it was created without access control
 * @param filter for strict keys, on the keys of the rows of their groups; empty if it is not recorded
 * @param lastCommitMillis the wall time of the last commit; empty if there was none, or it is not recorded
 */
public record GroupReport(
        Bytes name,
        String owner,
        Optional<FeedFilter> filter,
        OptionalLong lastCommitMillis,
        GroupStatus status,
        Backlog backlog) {

    /**
     * What follows the committed positions.
     *
     * @param partitions how many the group follows
     * @param behind how many of these have more
     * @param events their further writes, of whatever keys
     * @param unknown of how many partitions no replica has told
     */
    public record Backlog(int partitions, int behind, long events, int unknown) {}
}
