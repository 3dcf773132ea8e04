package io.dotkv.client.keys;

import java.time.Instant;
import java.util.Optional;

/**
 * A plain value with what is known of its write.
 *
 * @param <V> the type of the value
 * @param value the value
 * @param writtenAt the time of the write by the clock of its replica; it only orders siblings
 * @param dot the unique name of the write in its partition, {@code node.boot:counter}
 * @param expiresAt from then on the value is not returned; empty if it does not expire
 */
public record StoredValue<V>(V value, Instant writtenAt, String dot, Optional<Instant> expiresAt) {}
