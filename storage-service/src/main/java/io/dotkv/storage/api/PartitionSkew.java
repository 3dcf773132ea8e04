package io.dotkv.storage.api;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import io.dotkv.kernel.PartitionId;
import java.util.SortedMap;

/**
 * The partitions of a storage that have grown far beyond its others.
 *
 * @param largeBytes their sizes
 * @param usualBytes the median size of all its partitions
 */
public record PartitionSkew(ImmutableSortedMap<PartitionId, Long> largeBytes, long usualBytes) {
    /** A smaller partition is copied in seconds, however small the others are. */
    private static final long LEAST_BYTES = 64 << 20;

    private static final int LEAST_FACTOR = 8;

    public static PartitionSkew of(SortedMap<PartitionId, Long> bytes) {
        long usual = bytes.values().stream()
                .sorted()
                .skip(Math.max(0, bytes.size() - 1) / 2)
                .findFirst()
                .orElse(0L);
        long least = Math.max(LEAST_BYTES, LEAST_FACTOR * usual);
        return new PartitionSkew(ImmutableSortedMap.copyOf(Maps.filterValues(bytes, size -> size >= least)), usual);
    }
}
