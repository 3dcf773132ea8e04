package io.dotkv.client.data;

import java.time.Duration;
import java.util.Optional;

/**
 * A strict key that has a value.
 *
 * @param <V> the type of the value
 * @param version higher with each write of the key, also after a delete; not consecutive
 * @param ttl the time that was left when it was read; empty if the key does not expire
 */
public record StrictEntry<V>(String key, V value, long version, Optional<Duration> ttl) {}
