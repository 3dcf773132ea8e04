package io.dotkv.transfer.redis;

import io.dotkv.client.admin.transfer.TransferAdmin;
import io.dotkv.transfer.redis.ImportTarget.WholeKey;
import io.dotkv.transfer.redis.SourceKey.SourceItem;
import java.util.ArrayList;
import java.util.List;

/** Collects the small keys that one call writes. One thread. */
final class KeyBatch {

    private static final int FULL_ELEMENTS = 2_000;
    private static final int FULL_BYTES = 512 << 10;

    private List<WholeKey> keys = new ArrayList<>();
    private long elements;
    private long bytes;

    void add(WholeKey key) {
        keys.add(key);
        elements += key.page().size();
        for (SourceItem item : key.page()) {
            bytes += item.sizeBytes();
        }
    }

    boolean isFull() {
        return keys.size() == TransferAdmin.MAX_KEYS || elements >= FULL_ELEMENTS || bytes >= FULL_BYTES;
    }

    /** Returns the keys, and leaves the batch empty. */
    List<WholeKey> take() {
        List<WholeKey> taken = keys;
        keys = new ArrayList<>();
        elements = 0;
        bytes = 0;
        return taken;
    }
}
