package io.dotkv.client.collections;

import java.time.Instant;
import java.util.Optional;

/**
 * A field of a hash.
 *
 * @param <F> the type of its name
 * @param <V> the type of its value
 * @param expiresAt present if the field has an expiry of its own
 */
public record HashField<F, V>(F name, V value, Optional<Instant> expiresAt) {}
