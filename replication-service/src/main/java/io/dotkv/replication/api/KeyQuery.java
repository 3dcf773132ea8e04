package io.dotkv.replication.api;

import io.dotkv.kernel.Key;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Makes a scan list the keys of a database for a Redis command, in the region of that database. Such a scan has no
 * range and no page token, and its page has a {@link KeyList} in place of entries.
 *
 * @param slots the hash slots that the caller wants; null for all. Keys of other slots can be listed, but are never
 *     counted
 * @param mayCount whether the number of keys is enough
 * @param uncommitted stored keys with the scan's prefix that the caller's program has changed. Whether or not the
 *     replicas have them, each is listed at its place, and none is counted
 */
public record KeyQuery(KeyPlace from, @Nullable IntPredicate slots, boolean mayCount, List<Key> uncommitted) {

    public KeyQuery(KeyPlace from, @Nullable IntPredicate slots, boolean mayCount) {
        this(from, slots, mayCount, List.of());
    }
}
