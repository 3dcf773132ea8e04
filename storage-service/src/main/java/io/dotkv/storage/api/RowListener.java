package io.dotkv.storage.api;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import java.util.List;

/**
 * Hears of the keys of clients whose rows have changed at a replica, by whatever way. It is called on the threads of
 * shards, and must not block.
 */
public interface RowListener {

    RowListener NONE = new RowListener() {
        @Override
        public boolean isListening() {
            return false;
        }

        @Override
        public void changed(List<Notice> notices) {}
    };

    /**
     * A key that may read differently now.
     *
     * @param key as it is stored; empty if any key may have changed
     * @param writes what has changed it: {@linkplain #numberOf numbers} of events, or versions of a strict group. Empty
     *     if that is not known
     */
    record Notice(Bytes key, boolean isStrict, List<Long> writes) {

        public static final Notice ANY_KEY = new Notice(Bytes.EMPTY, false, List.of());

        /** A notice names no writes if there are more than these. */
        public static final int MAX_WRITES = 64;

        /** Tells the recent events of a key apart. */
        public static long numberOf(Dot event) {
            return ((long) event.actor().node() << 48) ^ ((long) event.actor().boot() << 32) ^ event.counter();
        }

        public long sizeBytes() {
            return 64L + key.length() + 24L * writes.size();
        }
    }

    /** Is asked twice for each batch. Every change that becomes readable while this holds is told. */
    boolean isListening();

    /** Is called when readers see the changes, and before their writers are answered. */
    void changed(List<Notice> notices);
}
