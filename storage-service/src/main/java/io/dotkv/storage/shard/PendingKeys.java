package io.dotkv.storage.shard;

import io.dotkv.kernel.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.jspecify.annotations.Nullable;

/**
 * The keys with a write that waits in a shard, and that readers do not see yet. It counts by a hash of the key, so it
 * may name a key that has none.
 *
 * <p>{@link #stage} and {@link #written} by the shard; everything else from any thread.
 */
final class PendingKeys {

    private static final int SLOT_BITS = 14;

    private final AtomicIntegerArray counts = new AtomicIntegerArray(1 << SLOT_BITS);
    private List<Key> staged = new ArrayList<>();

    boolean mayContain(Key key) {
        return counts.get(slotOf(key)) != 0;
    }

    void add(@Nullable Key key) {
        if (key != null) {
            counts.incrementAndGet(slotOf(key));
        }
    }

    void remove(@Nullable Key key) {
        if (key != null) {
            counts.decrementAndGet(slotOf(key));
        }
    }

    /** A key that was added is removed when the present batch is written. */
    void stage(@Nullable Key key) {
        if (key != null) {
            staged.add(key);
        }
    }

    /** Keeps the keys of the present batch pending while other batches are written. */
    void setAside(Runnable otherBatches) {
        List<Key> kept = staged;
        staged = new ArrayList<>();
        try {
            otherBatches.run();
        } finally {
            staged = kept;
        }
    }

    void written() {
        staged.forEach(this::remove);
        staged.clear();
    }

    private static int slotOf(Key key) {
        return (key.hashCode() * 0x9E3779B9) >>> (Integer.SIZE - SLOT_BITS);
    }
}
