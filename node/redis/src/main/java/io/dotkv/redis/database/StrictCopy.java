package io.dotkv.redis.database;

import io.dotkv.commands.Argument;
import io.dotkv.commands.verbs.MemoryValue;
import io.dotkv.kernel.Bytes;
import io.dotkv.replication.api.StrictOperation;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.Transaction;
import java.util.Optional;

/**
 * A strict key in the memory of a run.
 *
 * @param version as it was read; 0 if it was absent
 * @param expiresMillis as it was read
 */
record StrictCopy(Bytes key, long version, long expiresMillis, MemoryValue value) {

    /** Over 4,000 years. Replicas take 48 bits. */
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

    /** A time to live that was read is left to the proposer: written back, it would grow by the time of the commit. */
    Optional<Transaction.Change> change(long nowMillis) {
        if (!value.isChanged()) {
            return Optional.empty();
        }
        Bytes encoded = value.encode();
        if (encoded == null) {
            // Also if this run has created it: those who watch the key learn of that.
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
