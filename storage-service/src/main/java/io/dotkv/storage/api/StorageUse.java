package io.dotkv.storage.api;

import io.dotkv.kernel.PartitionId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How much space a storage uses and has.
 *
 * @param freeBytes what is free on its disk; {@link Long#MAX_VALUE} when it uses none
 * @param keysPerPartition about how many keys a partition has; 0 when it has no complete one
 * @param partitions those that it holds
 */
public record StorageUse(long freeBytes, double keysPerPartition, SortedMap<PartitionId, Partition> partitions) {
    /** Compactions need some space beside the data. */
    private static final double RESERVE = 1.2;

    /**
     * One replica.
     *
     * @param bytes about how many bytes it uses
     * @param madeUnder the version of the layout with which it came here
     */
    public record Partition(long bytes, long madeUnder) {}

    public StorageUse {
        partitions = Collections.unmodifiableSortedMap(new TreeMap<>(partitions));
    }

    /** About how many bytes a partition uses; 0 when it is not held. */
    public long bytesOf(PartitionId partition) {
        Partition held = partitions.get(partition);
        return held == null ? 0 : held.bytes;
    }

    /** How many bytes of data more the disk can take. */
    public long spareBytes() {
        return Math.round(freeBytes / RESERVE);
    }
}
