package io.dotkv.launcher.precheck;

import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.transfer.redis.KeySize;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** What has been learned of a Redis so far. Any thread may add keys; one thread does the rest. */
final class RedisUsage {

    /** What keeps data or programs from moving. */
    final Findings obstacles = new Findings();

    /** What deserves a look. */
    final Findings notes = new Findings();

    /** Those of {@link NodeAdvice#PARAMETERS} whose values are known. Sizes are in bytes. */
    final SortedMap<String, String> parameters = new TreeMap<>();

    /** The names under which Sentinels know their masters. */
    final SortedSet<String> masters = new TreeSet<>();

    /** The databases that clients have selected, also those without keys. */
    final NavigableSet<Integer> selected = new TreeSet<>();

    private final SortedMap<Integer, DatabaseUse> databases = new TreeMap<>();
    private final SortedMap<Integer, KeyPatterns> patterns = new TreeMap<>();

    /** The {@code used_memory} of all primaries; 0 if that is not known. */
    long usedMemoryBytes;

    /** Whether the keys were looked at, and not only a configuration. */
    boolean hasSource;

    /** Whether the server has run one of {@link RuleAdvice#PROGRAMS}. */
    boolean runsPrograms;

    /** @param cacheBytes what the keys that can move will count towards {@code maxmemory} */
    record DatabaseUse(long keys, long bytes, long cacheBytes) {
        static final DatabaseUse NONE = new DatabaseUse(0, 0, 0);
    }

    /** Counts and judges a key. */
    synchronized void add(KeySize key) {
        Optional<Kind> moves = KeyRules.judge(key, obstacles, notes);
        if (moves.isPresent() && key.database() < DatabaseKeys.COUNT) {
            patternsOf(key.database()).add(key);
        }
        DatabaseUse before = databases.getOrDefault(key.database(), DatabaseUse.NONE);
        databases.put(
                key.database(),
                new DatabaseUse(
                        before.keys + 1,
                        before.bytes + key.key().size() + key.bytes(),
                        before.cacheBytes
                                + moves.map(kind -> CacheBytes.of(key, kind)).orElse(0L)));
    }

    synchronized SortedMap<Integer, DatabaseUse> databases() {
        return new TreeMap<>(databases);
    }

    synchronized long keys() {
        return databases.values().stream().mapToLong(DatabaseUse::keys).sum();
    }

    synchronized SortedSet<Integer> databasesInUse() {
        SortedSet<Integer> inUse = new TreeSet<>(selected);
        inUse.addAll(databases.keySet());
        return inUse;
    }

    synchronized KeyPatterns patternsOf(int database) {
        return patterns.computeIfAbsent(database, _ -> new KeyPatterns());
    }
}
