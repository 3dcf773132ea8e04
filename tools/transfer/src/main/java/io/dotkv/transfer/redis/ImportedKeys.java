package io.dotkv.transfer.redis;

import io.dotkv.client.DotKv;
import io.dotkv.client.collections.CollectionKeys;
import io.dotkv.client.collections.StoredKind;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.transfer.redis.SampledKeys.SampledKey;
import io.dotkv.transfer.redis.SourceKey.SourceItem;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Gatherers;

/**
 * Samples the keys that an import has written to one database, and finds out afterwards whether a cache has evicted
 * some. The write of such a key succeeds, so only a later read tells. One thread at a time.
 */
final class ImportedKeys {

    /** Eviction runs in the background, and begins a moment after the write that fills the cache. */
    private static final Duration EVICTION_DELAY = Duration.ofSeconds(2);

    /** A key that expires so soon may be gone by the clock of a node. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(1);

    private static final int READS_AT_ONCE = 32;

    private final int database;
    private final Bytes first;

    /** The volatile policies evict only keys that expire, which may be too rare for a common sample. */
    private final SampledKeys expiring = new SampledKeys();

    private final SampledKeys lasting = new SampledKeys();

    ImportedKeys(int database, Bytes first) {
        this.database = database;
        this.first = first;
    }

    int database() {
        return database;
    }

    /** One of the keys, with the prefix of its database. */
    Bytes any() {
        return Codec.binary().inDatabase(database).encode(first);
    }

    /** A hash whose fields expire is left out, since it can end at any time. */
    void add(SourceKey key, List<SourceItem> page) {
        if (key.kind() != StoredKind.HASH || !SourceItem.needRecords(page)) {
            (key.expiresAt().isPresent() ? expiring : lasting)
                    .add(new SampledKey(key.name(), key.expiresAt().orElse(Instant.MAX)));
        }
    }

    /**
     * About how many of the keys are gone before their time. It is 0, without a wait, unless the database is a cache.
     */
    long evicted(DotKv db) throws InterruptedException {
        CollectionKeys<Bytes, Bytes> keys = db.collections(Codec.binary().inDatabase(database), Codec.binary());
        if (!keys.isInCache(first)) {
            return 0;
        }
        Thread.sleep(EVICTION_DELAY);
        return evicted(expiring, keys) + evicted(lasting, keys);
    }

    private static long evicted(SampledKeys sample, CollectionKeys<Bytes, Bytes> keys) {
        return sample.extrapolate(sample.keys().stream()
                .gather(Gatherers.mapConcurrent(READS_AT_ONCE, key -> isEvicted(key, keys)))
                .filter(isEvicted -> isEvicted)
                .count());
    }

    private static boolean isEvicted(SampledKey key, CollectionKeys<Bytes, Bytes> keys) {
        return keys.inspect(key.name()).isEmpty()
                && key.lastsUntil().isAfter(Instant.now().plus(CLOCK_TOLERANCE));
    }
}
