package io.dotkv.redis.database;

import io.dotkv.commands.Argument;
import io.dotkv.commands.verbs.MemoryValue;
import io.dotkv.kernel.Bytes;
import io.dotkv.replication.api.StrictOperation;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.Transaction;
import java.util.Optional;

/**
 * The copy of a strict key in memory, on which one run of a program works (a {@link StrictRun}). If the run has read
 * the key, it commits its changes on the condition that the key still has the version that was read.
 *
 * @param version the key's version when it was read; 0 if the key was absent
 * @param expiresMillis the key's expiry when it was read
 */
record StrictCopy(Bytes key, long version, long expiresMillis, MemoryValue value) {

    /** The longest time to live, over 4,000 years. Replicas accept at most 48 bits. */
    private static final long MAX_TTL_MILLIS = 1L << 47;

    static StrictCopy of(StrictOperation.Entry read, long nowMillis) {
        Group.Entry entry = read.value().orElse(null);
        if (entry == null) {
            return new StrictCopy(read.key(), 0, 0, new MemoryValue());
        }
        long expiresMillis = entry.ttlMillis() == 0 ? 0 : nowMillis + entry.ttlMillis();
        MemoryValue value = MemoryValue.decode(entry.value(), expiresMillis, Argument.of(entry.version()));
        return new StrictCopy(read.key(), entry.version(), expiresMillis, value);
    }

    Transaction.Condition condition() {
        return new Transaction.HasVersion(key, version);
    }

    /**
     * The change to commit, if the value was changed. An unchanged expiry is sent as {@code KEEP_TTL}: writing the
     * remaining time back would extend it by the duration of the commit.
     */
    Optional<Transaction.Change> change(long nowMillis) {
        if (!value.isChanged()) {
            return Optional.empty();
        }
        Bytes encoded = value.encode();
        if (encoded == null) {
            // The key is absent now. Send a delete even if it was also absent before the run, which has created and
            // then removed it. Clients that WATCH the key must notice a change.
            return Optional.of(new Transaction.Delete(key));
        }
        long expires = value.endMillis();
        long ttlMillis = expires == 0
                ? 0
                : expires == expiresMillis
                        ? Transaction.Put.KEEP_TTL
                        : Math.clamp(expires - nowMillis, 1, MAX_TTL_MILLIS);
        return Optional.of(new Transaction.Put(key, encoded, ttlMillis));
    }
}
