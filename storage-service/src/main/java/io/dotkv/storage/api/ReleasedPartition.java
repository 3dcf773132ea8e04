package io.dotkv.storage.api;

import io.dotkv.kernel.PartitionId;

/**
 * A partition that a storage holds no longer, and whose data it still has.
 *
 * @param placement the placement number under which the storage got the partition; it may get it again later
 */
public record ReleasedPartition(PartitionId partition, long placement) {}
