package io.dotkv.redis.database;

import io.dotkv.kernel.Bytes;
import io.dotkv.storage.api.strict.KeySpace;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The keys that a program is known to use. It may use more. Over one group every program is isolated.
 *
 * @param isSeparable whether its commands may stand alone if the keys are of several groups. Otherwise database 0 takes
 *     the latches of all, and database 1 refuses it
 * @param writes false if it changes nothing
 */
public record Scope(List<Bytes> keys, boolean isSeparable, boolean writes) {

    /** One key of each group, by the group's name. */
    public SortedMap<Bytes, Bytes> groups() {
        SortedMap<Bytes, Bytes> groups = new TreeMap<>();
        keys.forEach(key -> groups.putIfAbsent(KeySpace.groupOf(key), key));
        return groups;
    }
}
