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
        public void expired(Bytes key, boolean isStrict, Expiry what) {}
    };

    /** What has expired under a key. */
    enum Expiry {
        KEY,
        /** One or more fields of its hash. */
        FIELDS,
        /** The fields that were told just before were the last ones, so the key is gone. */
        EMPTIED_HASH
    }

    /** Whether to look for what expires in a partition. Asked about once a second. */
    boolean wants(PartitionId partition);

    /** Each replica that is asked to look tells. Only of the end of a strict key its proposer tells, unasked. */
    void expired(Bytes key, boolean isStrict, Expiry what);
}
