package io.dotkv.storage.cache;

import com.google.common.hash.Hashing;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * When keys were last used, and how often, in a fixed amount of memory. It is a four-way set-associative table of
 * fingerprints, in which a new key replaces the least used of its set.
 *
 * <p>The counter is that of Redis with its default settings: it begins at 5, grows logarithmically, and loses one for
 * each idle minute. Any thread; a race loses a use at worst.
 */
final class UseTable {
    private static final int WAYS = 4;
    private static final int MAX_SETS = 1 << 26;
    private static final int FIRST_COUNT = 5;
    private static final int MAX_COUNT = 255;
    private static final int LOG_FACTOR = 10;
    private static final long DECAY_MILLIS = 60_000;

    // From the top, a slot has 16 bits of fingerprint, 8 of counter and 40 of time. An empty slot is 0.
    private static final int COUNT_SHIFT = 40;
    private static final long TIME = (1L << COUNT_SHIFT) - 1;
    private static final long FINGERPRINT = -1L << 48;

    private final AtomicLongArray slots;
    private final long originMillis;

    /** The wall time of the last use of a key, and its counter at present. */
    record LastUse(long millis, int count) {}

    UseTable(long bytes, long nowMillis) {
        slots = new AtomicLongArray(WAYS * Math.clamp(bytes / (WAYS * Long.BYTES), 1, MAX_SETS));
        originMillis = nowMillis - TIME / 2;
    }

    static long hashOf(Key key) {
        return Hashing.farmHashFingerprint64().hashBytes(key.bytes().array()).asLong();
    }

    /** A number from 0 to 2^31 that looks random, also for consecutive seeds. */
    static int scramble(long seed) {
        return Hashing.murmur3_32_fixed().hashLong(seed).asInt() >>> 1;
    }

    /** @param seed differs from use to use, and decides whether the counter grows */
    void note(Key key, long nowMillis, boolean counts, long seed) {
        long hash = hashOf(key);
        int at = placeOf(hash);
        long slot = slots.getOpaque(at);
        int count = FIRST_COUNT;
        if (counts && matches(slot, hash)) {
            count = decayed(countOf(slot), nowMillis - millisOf(slot));
            if (count < MAX_COUNT && scramble(seed) % (Math.max(0, count - FIRST_COUNT) * LOG_FACTOR + 1) == 0) {
                count++;
            }
        }
        long noted = slotOf(hash, count, nowMillis);
        if (noted != slot) {
            slots.setOpaque(at, noted);
        }
    }

    /**
     * Sets the last use of a restored key. The count 0, which no use leaves, lets the time lie before the key's writes.
     */
    void set(Key key, long millis, int count) {
        long hash = hashOf(key);
        slots.setOpaque(placeOf(hash), slotOf(hash, count, millis));
    }

    /** A write ends the idle time that was {@linkplain #set set}. */
    void written(Key key) {
        long hash = hashOf(key);
        if (isBackdated(slots.getOpaque(placeOf(hash)), hash)) {
            forget(key);
        }
    }

    private static boolean isBackdated(long slot, long hash) {
        return matches(slot, hash) && countOf(slot) == 0;
    }

    private long slotOf(long hash, int count, long millis) {
        return (hash & FINGERPRINT) | ((long) count << COUNT_SHIFT) | Math.clamp(millis - originMillis, 1, TIME);
    }

    /** A write is a use too, and the only known one of a key without a slot. */
    LastUse of(Key key, List<Leaf> leaves, long nowMillis) {
        long hash = hashOf(key);
        long slot = slots.getOpaque(placeOf(hash));
        long millis = matches(slot, hash) ? millisOf(slot) : 0;
        if (isBackdated(slot, hash)) {
            return new LastUse(millis, 0);
        }
        for (Leaf leaf : leaves) {
            millis = Math.max(millis, leaf.time().millis());
        }
        return new LastUse(millis, decayed(matches(slot, hash) ? countOf(slot) : FIRST_COUNT, nowMillis - millis));
    }

    void forget(Key key) {
        long hash = hashOf(key);
        int at = placeOf(hash);
        if (matches(slots.getOpaque(at), hash)) {
            slots.setOpaque(at, 0);
        }
    }

    /** The slot of a key, or else the one that the key would take. */
    private int placeOf(long hash) {
        int first = WAYS * Integer.remainderUnsigned((int) hash, slots.length() / WAYS);
        int least = first;
        for (int at = first; at < first + WAYS; at++) {
            long slot = slots.getOpaque(at);
            if (matches(slot, hash)) {
                return at;
            } else if (worthOf(slot) < worthOf(slots.getOpaque(least))) {
                least = at;
            }
        }
        return least;
    }

    private static long worthOf(long slot) {
        return (slot & TIME) + countOf(slot) * DECAY_MILLIS;
    }

    private static boolean matches(long slot, long hash) {
        return slot != 0 && ((slot ^ hash) & FINGERPRINT) == 0;
    }

    private long millisOf(long slot) {
        return originMillis + (slot & TIME);
    }

    private static int countOf(long slot) {
        return (int) (slot >>> COUNT_SHIFT) & MAX_COUNT;
    }

    private static int decayed(int count, long idleMillis) {
        return Math.clamp(count - idleMillis / DECAY_MILLIS, 0, count);
    }
}
