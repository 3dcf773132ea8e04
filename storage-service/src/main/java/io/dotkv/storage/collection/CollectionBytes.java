package io.dotkv.storage.collection;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.replica.store.PartitionStore;

/** Estimates the size of a large collection without its shard. Any thread; may wait for the disk. */
public final class CollectionBytes {
    private static final int SAMPLES = 16;
    private static final long SAMPLED_BYTES = 1 << 20;

    private CollectionBytes() {}

    /** The number of elements times the mean size of the first element rows, whose order is that of a hash. */
    public static long estimate(View view, PartitionStore store, ElementRows collection) throws MalformedException {
        Key control = collection.control();
        byte[] header = view.get(store.keys().elementIndex(control));
        if (header == null) {
            return 0;
        }
        long bytes = 0;
        int count = 0;
        try (Cursor rows = store.rows(view, control.bytes(), control.bytes())) {
            for (; count < SAMPLES && bytes < SAMPLED_BYTES && rows.next(); count++) {
                bytes += (long) rows.key().length + rows.value().length;
            }
        }
        return IndexHeader.decode(header).size * bytes / Math.max(1, count);
    }
}
