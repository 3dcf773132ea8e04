package io.dotkv.client.collections;

import java.time.Instant;
import java.util.Optional;

/**
 * The properties of a collection of any kind, streams included.
 *
 * @param kind the one that was written last, if the key holds several
 * @param size the number of elements; of a string, the number of bytes
 * @param expiresAt empty if it does not expire
 */
public record StoredInfo(StoredKind kind, long size, Optional<Instant> expiresAt) {}
