package io.dotkv.client.strict;

import io.dotkv.client.data.StrictEntry;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The result of a write of one strict key.
 *
 * @param <V> the type of values
 * @param version that of the write; 0 if it was not applied
 * @param number the sum, if an increment was applied
 * @param current the key as it is now, if the write was not applied and the key has a value
 */
public record StrictResult<V>(
        StrictVerdict verdict, long version, OptionalLong number, Optional<StrictEntry<V>> current) {
    public boolean isApplied() {
        return verdict == StrictVerdict.APPLIED;
    }
}
