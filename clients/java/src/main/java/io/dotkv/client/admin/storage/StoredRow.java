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
     */
    public record Leaf(
            int node,
            int boot,
            long counter,
            Bytes path,
            long hybridTime,
            Bytes payload,
            Optional<Instant> expiresAt) {}
}
