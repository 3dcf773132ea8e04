package io.dotkv.replication.api;

import io.dotkv.kernel.Key;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** What one node evicts from the caches. Any thread. */
public interface Evictions {
    /** So long after a change of the settings, no replica begins an eviction under the earlier ones. */
    long LEASE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** How many keys this node has evicted since its start. */
    long evictedKeys();

    /** For each database with a limit or a policy, about how many bytes are in the partitions that this node serves. */
    SortedMap<Integer, Long> sizes();

    /** About how many bytes such a database has in all partitions. */
    long wholeBytes(int database);

    /** Sets who is told the stored form of each key that this node has evicted. The listener must not block. */
    void onEviction(Consumer<Key> listener);
}
