package io.dotkv.redis.database;

import com.google.common.base.Ascii;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.math.LongMath;
import com.google.common.primitives.Longs;
import io.dotkv.cluster.api.state.EvictionPolicy;
import io.dotkv.cluster.api.state.KeyspaceSettings;
import io.dotkv.cluster.api.state.KeyspaceSettings.CacheLimit;
import io.dotkv.kernel.DatabaseKeys;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The settings of caches that the options of a node name. The node sets them for the whole cluster at each start.
 *
 * @param sizes {@code maxmemory} in bytes, by the number of the database
 * @param policies {@code maxmemory-policy}, by the number of the database
 */
public record DeclaredCaches(Map<Integer, Long> sizes, Map<Integer, EvictionPolicy> policies) {
    public static final DeclaredCaches NONE = new DeclaredCaches(Map.of(), Map.of());

    private static final Pattern BYTES = Pattern.compile("([0-9]{1,19})([kmg]?)(b?)");

    public DeclaredCaches {
        sizes = ImmutableSortedMap.copyOf(sizes);
        policies = ImmutableSortedMap.copyOf(policies);
    }

    /** Reads a value of {@code maxmemory}. As in Redis, {@code 1k} is 1,000 bytes and {@code 1kb} is 1,024. */
    public static Optional<Long> bytesOf(String value) {
        Matcher parts = BYTES.matcher(Ascii.toLowerCase(value));
        Long number = parts.matches() ? Longs.tryParse(parts.group(1)) : null;
        if (number == null) {
            return Optional.empty();
        }
        int power = List.of("", "k", "m", "g").indexOf(parts.group(2));
        long unit = LongMath.pow(parts.group(3).isEmpty() ? 1_000 : 1_024, power);
        return Optional.of(LongMath.saturatedMultiply(number, unit));
    }

    /** Whether a size or a policy is given for the database. */
    public boolean names(int database) {
        return sizes.containsKey(database) || policies.containsKey(database);
    }

    /** Replaces the settings that are given, and keeps the others. The strict database is left out. */
    KeyspaceSettings applyTo(KeyspaceSettings before) {
        KeyspaceSettings after = before;
        for (int database = 0; database < DatabaseKeys.COUNT; database++) {
            if (database != before.strictDatabase()) {
                CacheLimit limit = before.cache(database);
                after = after.withCache(
                        database,
                        new CacheLimit(
                                policies.getOrDefault(database, limit.policy()),
                                sizes.getOrDefault(database, limit.maxBytes())));
            }
        }
        return after;
    }
}
