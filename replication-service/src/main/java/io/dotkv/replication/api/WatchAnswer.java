package io.dotkv.replication.api;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.types.Content;
import io.dotkv.storage.api.strict.Group;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One answer of a watch, as its client may see it. Without changes it is a heartbeat.
 *
 * @param token continues behind this answer; given about once a second
 * @param isCaughtUp whether everything was delivered that the replicas had when the watch began
 * @param behind how many partitions have further changes
 * @param stalled how many of these cannot deliver them, because their replica lacks earlier events
 * @param unavailable how many partitions have no majority that this node can reach
 */
public record WatchAnswer(
        String clusterId,
        List<Change> changes,
        Optional<String> token,
        boolean isCaughtUp,
        int behind,
        int stalled,
        int unavailable) {

    /** Something that has happened in a partition. */
    public sealed interface Change {
        PartitionId partition();
    }

    /** Earlier changes cannot be delivered any more. A snapshot follows, or the rest of the history. */
    public record Resync(PartitionId partition) implements Change {}

    /**
     * A key has changed.
     *
     * @param dot its event; empty in a snapshot
     * @param wallMillis when it was made; 0 unless it is from the history
     * @param content what the key holds after it; empty if it is deleted
     * @param isExpiry whether values have expired, and nothing was written
     */
    public record OfKey(
            PartitionId partition, Optional<Dot> dot, Key key, long wallMillis, Content content, boolean isExpiry)
            implements Change {}

    /**
     * An element of a large collection has changed.
     *
     * @param id the digest of its name
     * @param name empty for a list, and if it is not known any more
     * @param content only this element; empty if it is gone
     */
    public record OfElement(
            PartitionId partition,
            Optional<Dot> dot,
            ElementRows collection,
            long wallMillis,
            Bytes id,
            Optional<Bytes> name,
            Optional<Content> content)
            implements Change {}

    /** A write has replaced a large collection by another. */
    public record Cleared(PartitionId partition, Optional<Dot> dot, ElementRows collection, long wallMillis)
            implements Change {}

    /**
     * A group of strict keys has changed.
     *
     * @param entries those of its keys that the client may read
     * @param isDeleted whether it has no keys at all
     */
    public record OfGroup(
            PartitionId partition, Optional<Dot> dot, Bytes name, Map<Bytes, Group.Entry> entries, boolean isDeleted)
            implements Change {}
}
