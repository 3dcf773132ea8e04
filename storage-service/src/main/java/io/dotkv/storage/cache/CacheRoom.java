package io.dotkv.storage.cache;

import io.dotkv.storage.api.CacheSize;
import java.util.Comparator;
import java.util.List;

/**
 * What the other storages leave to this one of the limit of a database.
 *
 * <p>The keys that cannot be evicted come first, wherever they are. The rest of the limit is divided by max-min
 * fairness: a storage that needs less than its share leaves the difference to the others. So nothing is evicted while
 * the database is within its limit. And since no storage counts for more than its share against another, none evicts
 * too much because the others are late with their evictions. Immutable.
 */
final class CacheRoom {
    static final long UNLIMITED = Long.MAX_VALUE / 4;

    private final long limitBytes;
    private final int ownPartitions;
    private final double ownPart;
    private final List<CacheSize> smallestFirst;
    private final long othersPinnedBytes;
    private final long othersBytes;

    /**
     * @param limitBytes of the own partitions and all that share the limit with them
     * @param partitions the number of those
     * @param others one for each other storage
     */
    CacheRoom(long limitBytes, int ownPartitions, int partitions, List<CacheSize> others) {
        this.limitBytes = limitBytes;
        this.ownPartitions = ownPartitions;
        this.ownPart = (double) ownPartitions / Math.max(1, partitions);
        this.smallestFirst = others.stream()
                .sorted(Comparator.comparingDouble(other -> (double) other.evictableBytes() / other.partitions()))
                .toList();
        this.othersPinnedBytes =
                others.stream().mapToLong(CacheSize::pinnedBytes).sum();
        this.othersBytes = others.stream().mapToLong(CacheSize::bytes).sum();
    }

    /** What the own partitions hold of a full database whose keys are spread evenly. */
    long shareBytes() {
        return (long) (limitBytes * ownPart);
    }

    /** Whether the keys that cannot be evicted exceed the limit by themselves. */
    boolean isExhausted(long ownPinnedBytes) {
        return ownPinnedBytes + othersPinnedBytes > limitBytes;
    }

    /** By how much the own partitions can grow without passing the limit, if all partitions grow alike. */
    long freeBytes(long ownBytes) {
        return (long) (Math.max(0, limitBytes - othersBytes - ownBytes) * ownPart);
    }

    /** How much the own partitions may hold. */
    long allowedBytes(long ownPinnedBytes) {
        long leftBytes = limitBytes - othersPinnedBytes - ownPinnedBytes;
        if (leftBytes <= 0) {
            return Math.max(0, ownPinnedBytes + leftBytes);
        }
        int sharing = ownPartitions
                + smallestFirst.stream().mapToInt(CacheSize::partitions).sum();
        for (CacheSize other : smallestFirst) {
            if (other.evictableBytes() > (double) leftBytes * other.partitions() / sharing) {
                break;
            }
            leftBytes -= other.evictableBytes();
            sharing -= other.partitions();
        }
        return ownPinnedBytes + (long) ((double) leftBytes * ownPartitions / Math.max(1, sharing));
    }
}
