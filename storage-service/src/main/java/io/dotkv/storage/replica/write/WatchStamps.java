package io.dotkv.storage.replica.write;

import com.google.common.hash.Hashing;
import io.dotkv.kernel.Key;
import java.util.LinkedHashMap;

/**
 * The stamps of the keys of a replica that clients watch. A key keeps its stamp until it is written, and never gets the
 * same one again. So a stamp also tells of a change that was undone, and has left nothing in the row.
 *
 * <p>Stamps are only in memory, about 80 bytes each. Beyond the limit, the one that was asked for longest ago
 * is dropped, which looks like a write.
 *
 * <p>One thread, the shard's; {@link #share} and {@link #size} from any.
 */
public final class WatchStamps {

    /** Twice as many as one client may watch. */
    static final int LEAST_LIMIT = 2_048;

    private final LinkedHashMap<Long, Long> byHash = new LinkedHashMap<>();
    private long issued;
    private volatile long limit = LEAST_LIMIT;
    private volatile int size;

    /** Sets the replica's share of the stamps of its storage. */
    public void share(long stamps) {
        limit = Math.max(LEAST_LIMIT, stamps);
    }

    /** The number of stamps at the last {@link #fitShare}. */
    public int size() {
        return size;
    }

    /** Drops the stamps beyond the limit. */
    public void fitShare() {
        while (byHash.size() > limit) {
            byHash.pollFirstEntry();
        }
        size = byHash.size();
    }

    /** @param salt tells a new stamp from those of other replicas, and of earlier lives of this one */
    public long of(Key key, long salt) {
        long hash = hashOf(key);
        Long known = byHash.get(hash);
        long stamp = known != null ? known : salt + ++issued;
        byHash.putLast(hash, stamp);
        fitShare();
        return stamp;
    }

    public void written(Key key) {
        if (!byHash.isEmpty()) {
            byHash.remove(hashOf(key));
        }
    }

    /** Any key may have been written. */
    public void dropAll() {
        byHash.clear();
    }

    private static long hashOf(Key key) {
        return Hashing.farmHashFingerprint64().hashBytes(key.bytes().array()).asLong();
    }
}
