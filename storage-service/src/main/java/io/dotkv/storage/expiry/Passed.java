package io.dotkv.storage.expiry;

import io.dotkv.kernel.Row;
import io.dotkv.storage.api.Isolation;
import io.dotkv.storage.replica.store.ExpiryIndex;

/**
 * The wall times up to which a replica may remove what has expired.
 *
 * @param everywhereMillis has passed for a majority in each region, so it holds for all leaves
 * @param insideMillis has passed in the regions that are in contact with this one. It is never before the other time,
 *     and holds for the leaves that no other region can know
 */
public record Passed(long everywhereMillis, long insideMillis, Isolation isolation) {
    public Passed {
        insideMillis = Math.max(everywhereMillis, Math.min(insideMillis, isolation.untilMillis()));
    }

    /** Whether a row has a leaf that has expired inside, and that another region may have renewed. */
    boolean keeps(Row row) {
        return insideMillis > everywhereMillis
                && row.leaves().stream().anyMatch(leaf -> {
                    long dueMillis = ExpiryIndex.dueMillis(leaf.expiresMillis());
                    return dueMillis > everywhereMillis && dueMillis <= insideMillis && !isolation.hasWritten(leaf);
                });
    }
}
