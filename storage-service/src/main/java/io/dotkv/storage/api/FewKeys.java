package io.dotkv.storage.api;

import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The stored keys of the databases that have only few. A key may be named although it is deleted or has expired. A
 * queue whose elements are all in pending pops is named too.
 *
 * @param byDatabase has no entry for a database with many keys, or about which nothing is known. {@link #STRICT} has
 *     an entry only if there are no strict keys
 */
public record FewKeys(SortedMap<Integer, List<Key>> byDatabase) {

    /** Stands for the strict keys, which have no number in a storage. */
    public static final int STRICT = DatabaseKeys.COUNT;

    public static final FewKeys UNKNOWN = new FewKeys(Collections.emptySortedMap());

    /** The keys of both, for the databases that both know. */
    public FewKeys merge(FewKeys other) {
        SortedMap<Integer, List<Key>> both = new TreeMap<>();
        byDatabase.forEach((database, keys) -> {
            List<Key> more = other.byDatabase.get(database);
            if (more != null) {
                both.put(
                        database,
                        Stream.concat(keys.stream(), more.stream()).distinct().toList());
            }
        });
        return new FewKeys(both);
    }
}
