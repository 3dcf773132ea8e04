package io.dotkv.storage.api;

import io.dotkv.kernel.PartitionId;
import java.util.List;
import java.util.SortedMap;

/**
 * The figures of a storage that are cheap enough to be polled.
 *
 * @param keysEstimate can be some seconds old
 * @param freeBytes what is free on its disk; {@link Long#MAX_VALUE} when it uses none
 * @param partitions how many it holds
 * @param peers how far other replicas are behind this storage
 * @param sizes of its replicas; empty unless they were asked for
 * @param skew can be some seconds old
 */
public record StorageOverview(
        long keysEstimate,
        long diskBytes,
        long freeBytes,
        int partitions,
        List<PeerLag> peers,
        SortedMap<PartitionId, StorageUse.Partition> sizes,
        PartitionSkew skew) {}
