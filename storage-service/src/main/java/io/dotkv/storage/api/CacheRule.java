package io.dotkv.storage.api;

/**
 * How large a database may be, and which of its keys go first.
 *
 * @param database the number of an available database
 * @param needsExpiry whether only keys that expire may be evicted
 * @param maxBytes of one copy of the whole database; 0 if only the room of the engines limits it
 */
public record CacheRule(int database, Ranking ranking, boolean needsExpiry, long maxBytes) {
    /** From this {@linkplain Requests.Fullness fullness} of a storage on, caches shrink whatever their limits are. */
    public static final int TIGHT_PERCENT = 80;

    /** The fullness of a storage that refuses additions. */
    public static final int FULL_PERCENT = 100;

    /** Which keys are evicted first. */
    public enum Ranking {
        /** No key is evicted. */
        NONE,
        LRU,
        LFU,
        RANDOM,
        TTL
    }
}
