package io.dotkv.replication.api;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.PartitionId;

/**
 * Where a listing of Redis keys goes on. A listing keeps the order with which it has begun.
 *
 * @param after the previous stored key; empty at the start, where the coordinator chooses the order
 * @param isByPartition whether the order is that of the partitions and then of the keys, or only that of the keys
 * @param width how many partitions will probably fill the next page; it changes no result
 */
public record KeyPlace(Bytes after, boolean isByPartition, int width) {
    public static final KeyPlace START = new KeyPlace(Bytes.EMPTY, false, PartitionId.MAX_PARTITIONS);

    /** When nothing is known about the previous page. */
    public KeyPlace(Bytes after, boolean isByPartition) {
        this(after, isByPartition, 4);
    }

    /** Another place of the same listing. */
    public KeyPlace behind(Bytes key) {
        return new KeyPlace(key, isByPartition, width);
    }
}
