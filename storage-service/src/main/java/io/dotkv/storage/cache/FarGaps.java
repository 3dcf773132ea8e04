package io.dotkv.storage.cache;

import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PartitionId;
import java.util.function.Predicate;

/**
 * The writes of another region can arrive out of order. A key with a leaf behind such a gap is not evicted, because an
 * older element that is still on its way would outlive the eviction.
 */
@FunctionalInterface
public interface FarGaps {
    /** Whether a leaf is from another region, and the replica's present clock lacks an earlier event of its writer. */
    Predicate<Leaf> in(PartitionId partition);
}
