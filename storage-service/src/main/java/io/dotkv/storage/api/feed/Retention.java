package io.dotkv.storage.api.feed;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.ElementRows;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;

/**
 * How much history is kept.
 *
 * @param millis for how long, by prefix. The longest prefix of a key counts
 * @param partitionBytes the oldest records of a partition are dropped when the newer ones have this size; 0 for never
 */
public record Retention(SortedMap<Bytes, Long> millis, long partitionBytes) {
    /** No key has a history. */
    public static final Retention NONE = new Retention(Collections.emptySortedMap(), 0);

    /**
     * For how many milliseconds the writes of a key are kept; 0 if they are not. The rows of a collection count as its
     * key.
     */
    public long of(Key key) {
        if (millis.isEmpty()) {
            return 0;
        } else if (!key.isReserved()) {
            return of(key.bytes());
        }
        ElementRows rows = ElementRows.of(key);
        return rows == null || rows.owner().isReserved() ? 0 : of(rows.owner().bytes());
    }

    private long of(Bytes key) {
        long found = 0;
        for (Map.Entry<Bytes, Long> rule : millis.entrySet()) {
            found = key.startsWith(rule.getKey()) ? rule.getValue() : found;
        }
        return found;
    }

    /** The shortest time for any key of a filter; 0 if some have no history. */
    public long shortest(FeedFilter filter) {
        long shortest = of(filter.prefix());
        for (Map.Entry<Bytes, Long> rule : millis.entrySet()) {
            if (!filter.isExact() && rule.getKey().startsWith(filter.prefix())) {
                shortest = Math.min(shortest, rule.getValue());
            }
        }
        return shortest;
    }
}
