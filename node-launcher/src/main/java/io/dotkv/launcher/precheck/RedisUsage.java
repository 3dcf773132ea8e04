package io.dotkv.launcher.precheck;

import io.dotkv.transfer.redis.KeySize;
import java.util.NavigableSet;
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

    /** The databases that clients have selected, also those without keys. */
    final NavigableSet<Integer> selected = new TreeSet<>();

    private final SortedMap<Integer, DatabaseUse> databases = new TreeMap<>();
    private long longestValue;

    record DatabaseUse(long keys, long bytes) {}

    /** Counts and judges a key. */
    synchronized void add(KeySize key) {
        DatabaseUse before = databases.getOrDefault(key.database(), new DatabaseUse(0, 0));
        databases.put(
                key.database(),
                new DatabaseUse(before.keys + 1, before.bytes + key.key().size() + key.bytes()));
        if (KeyRules.judge(key, obstacles, notes)) {
            longestValue = Math.max(longestValue, key.longestValue());
        }
    }

    synchronized SortedMap<Integer, DatabaseUse> databases() {
        return new TreeMap<>(databases);
    }

    synchronized long keys() {
        return databases.values().stream().mapToLong(DatabaseUse::keys).sum();
    }

    /** Among the keys that can move. */
    synchronized long longestValue() {
        return longestValue;
    }

    synchronized SortedSet<Integer> databasesInUse() {
        SortedSet<Integer> inUse = new TreeSet<>(selected);
        inUse.addAll(databases.keySet());
        return inUse;
    }
}
