package io.dotkv.storage.api;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.storage.api.feed.HistoryRecord;

/**
 * Assigns keys to partitions. The partition is the top bits of the first 64 bits of the 128-bit MurmurHash3 (x64
 * variant, seed 0) of the key's bytes, read as a little-endian number. Any client can compute it. The rows of a large
 * collection are in the partition of its key.
 *
 * @param partitions how many there are, a power of two
 */
public record Partitioning(int partitions) {
    public Partitioning {
        if (partitions < 1 || partitions > PartitionId.MAX_PARTITIONS || Integer.bitCount(partitions) != 1) {
            throw new IllegalArgumentException("the number of partitions is a power of two up to "
                    + PartitionId.MAX_PARTITIONS + ", not " + partitions);
        }
    }

    public PartitionId partitionOf(Key key) {
        if (partitions == 1) {
            return new PartitionId(0);
        }
        if (HistoryRecord.isOfHistory(key)) {
            return new PartitionId(HistoryRecord.partitionOf(key) % partitions);
        }
        ElementRows collection = ElementRows.of(key);
        long hash = Murmur3.of(
                        (collection == null ? key : collection.owner()).bytes().array())
                .first();
        return new PartitionId((int) (hash >>> (64 - Integer.numberOfTrailingZeros(partitions))));
    }
}
