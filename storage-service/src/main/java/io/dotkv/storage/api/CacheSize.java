package io.dotkv.storage.api;

/**
 * The measured size of some keys of a database that has a limit.
 *
 * @param rule under which they were measured. Under another one, other keys may be evictable
 * @param partitions how many partitions the keys are from
 * @param pinnedBytes of the keys that the policy may not evict
 * @param evictableBytes of the others, less what was evicted since the measurement
 */
public record CacheSize(CacheRule rule, int partitions, long pinnedBytes, long evictableBytes) {

    public long bytes() {
        return pinnedBytes + evictableBytes;
    }

    /** With other partitions of the same database. */
    public CacheSize plus(CacheSize other) {
        return new CacheSize(
                rule,
                partitions + other.partitions,
                pinnedBytes + other.pinnedBytes,
                evictableBytes + other.evictableBytes);
    }
}
