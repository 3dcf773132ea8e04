package io.dotkv.storage.api;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.PartitionId;

/**
 * Hears of keys of clients that have expired, and of fields that have. It is called on the threads of shards, and must
 * not block.
 */
public interface ExpiryListener {

    ExpiryListener NONE = new ExpiryListener() {
        @Override
        public boolean wants(PartitionId partition) {
            return false;
        }

        @Override
        public void expired(Bytes key, boolean isStrict) {}
    };

    /** Whether to look for the ordinary keys of a partition. Asked about once a second. */
    boolean wants(PartitionId partition);

    /** Each replica that is asked to look tells of an ordinary key. Of a strict key, its proposer tells unasked. */
    void expired(Bytes key, boolean isStrict);

    /** One or more fields of the hash under an ordinary key have expired. */
    default void fieldsExpired(Bytes key) {}
}
