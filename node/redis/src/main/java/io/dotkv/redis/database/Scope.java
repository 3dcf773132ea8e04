package io.dotkv.redis.database;

import io.dotkv.kernel.Bytes;
import io.dotkv.storage.api.strict.KeySpace;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The keys that a program is known to use, and what it asks for them. It may use more.
 *
 * @param writes false if it changes nothing
 */
public record Scope(List<Bytes> keys, Isolation isolation, boolean writes) {

    /** What a program needs when its keys are of several groups. Over one group each is isolated. */
    public enum Isolation {
        /** Latches in database 0; refused in database 1. */
        REQUIRED,
        /** None in database 0; refused in database 1. */
        WHERE_STRICT,
        /** None: each command stands alone. */
        NONE
    }

    /** One key of each group, by the group's name. */
    public SortedMap<Bytes, Bytes> groups() {
        SortedMap<Bytes, Bytes> groups = new TreeMap<>();
        keys.forEach(key -> groups.putIfAbsent(KeySpace.groupOf(key), key));
        return groups;
    }
}
