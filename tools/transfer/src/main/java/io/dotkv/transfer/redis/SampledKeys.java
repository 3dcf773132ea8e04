package io.dotkv.transfer.redis;

import io.dotkv.client.data.Bytes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** A uniform sample of imported keys, by reservoir sampling. One thread at a time. */
final class SampledKeys {

    private static final int MOST_KEYS = 1_000;

    private final List<SampledKey> keys = new ArrayList<>();
    private long total;

    /** @param lastsUntil before this instant, the key does not expire */
    record SampledKey(Bytes name, Instant lastsUntil) {}

    void add(SampledKey key) {
        long place = ThreadLocalRandom.current().nextLong(++total);
        if (keys.size() < MOST_KEYS) {
            keys.add(key);
        } else if (place < MOST_KEYS) {
            keys.set((int) place, key);
        }
    }

    List<SampledKey> keys() {
        return keys;
    }

    /** For how many of all keys so many of the sample stand. */
    long extrapolate(long sampled) {
        return keys.isEmpty() ? 0 : Math.ceilDiv(sampled * total, keys.size());
    }
}
