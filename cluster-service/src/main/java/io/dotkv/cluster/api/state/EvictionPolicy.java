package io.dotkv.cluster.api.state;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Which keys a full database evicts: the values of {@code maxmemory-policy}. The register stores their names. */
public enum EvictionPolicy {
    NOEVICTION,
    ALLKEYS_LRU,
    ALLKEYS_LFU,
    ALLKEYS_RANDOM,
    VOLATILE_LRU,
    VOLATILE_LFU,
    VOLATILE_RANDOM,
    VOLATILE_TTL;

    /** The policy with a name of Redis, in any case. */
    public static Optional<EvictionPolicy> named(String name) {
        return Stream.of(values())
                .filter(policy -> policy.toString().equalsIgnoreCase(name))
                .findFirst();
    }

    /** The name in Redis, such as {@code allkeys-lru}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
