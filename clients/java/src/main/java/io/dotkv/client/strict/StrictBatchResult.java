package io.dotkv.client.strict;

import io.dotkv.client.data.StrictEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of a {@link StrictBatch}.
 *
 * @param <V> the type of values
 * @param version that of all changed keys; 0 if nothing was changed
 * @param numbers the sums of the increments in their order, if the batch was applied
 * @param current if nothing was changed, the keys of the batch in their order, each with its entry if it has a value
 */
public record StrictBatchResult<V>(
        StrictVerdict verdict, long version, List<Long> numbers, Map<String, Optional<StrictEntry<V>>> current) {
    public boolean isApplied() {
        return verdict == StrictVerdict.APPLIED;
    }
}
