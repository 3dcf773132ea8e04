package io.dotkv.client.data;

import java.time.Duration;
import java.util.Optional;

/**
 * A strict key that has a value.
 *
 * @param <V> the type of the value
 * @param version higher with each write of the key, also after a delete; not consecutive
 * @param ttl the time that was left when it was read; empty if the key does not expire
 * @param rawKey the key as bytes. It differs from the text if a Redis command has written a key that is not UTF-8
 */
public record StrictEntry<V>(String key, V value, long version, Optional<Duration> ttl, Bytes rawKey) {
    /** An entry whose key is text. */
    public StrictEntry(String key, V value, long version, Optional<Duration> ttl) {
        this(key, value, version, ttl, Bytes.of(key));
    }
}
