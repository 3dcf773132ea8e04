package io.dotkv.client.admin.storage;

import io.dotkv.client.data.Bytes;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * One key as a replica stores it.
 *
 * @param key the key
 * @param leaves what its writes have left, also what has expired and is not removed yet
 */
public record StoredRow(Bytes key, List<Leaf> leaves) {
    /**
     * One plain value, or one part of a data type.
     *
     * @param node the number of the node in the dot of its write
     * @param boot the boot in that dot
     * @param counter the counter in that dot
     * @param path its place inside the key, in the encoding of the node; empty for a plain value
     * @param hybridTime the time of the write: milliseconds since 1970 in the upper 48 bits, and a count in the lower
     *     16
     * @param payload the value
     * @param expiresAt empty if it does not expire
     * @param renewedHybridTime the time of the event that has set that expiry; 0 if the write itself did
     * @param expiryRole 0 if that expiry counts. Otherwise the leaf ends with its key, as {@code storage.proto} says
     */
    public record Leaf(
            int node,
            int boot,
            long counter,
            Bytes path,
            long hybridTime,
            Bytes payload,
            Optional<Instant> expiresAt,
            long renewedHybridTime,
            long expiryRole) {
        /** A leaf with the expiry of its write. */
        public Leaf(
                int node,
                int boot,
                long counter,
                Bytes path,
                long hybridTime,
                Bytes payload,
                Optional<Instant> expiresAt) {
            this(node, boot, counter, path, hybridTime, payload, expiresAt, 0, 0);
        }
    }
}
