package io.dotkv.transfer.compare;

import io.dotkv.client.data.Bytes;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Names of keys in bounded memory. When there are too many, it stands for all keys. Any thread. */
final class KeySet {

    private static final long MOST_BYTES = 32 << 20;
    private static final int BYTES_PER_KEY = 80;

    private Set<Bytes> keys = new HashSet<>();
    private long bytes;

    synchronized void add(Bytes key) {
        if (!hasAll() && keys.add(key)) {
            bytes += key.size() + BYTES_PER_KEY;
        }
    }

    synchronized void addAllKeys() {
        bytes = Long.MAX_VALUE;
    }

    synchronized boolean hasAll() {
        return bytes > MOST_BYTES;
    }

    synchronized boolean isHalfFull() {
        return !hasAll() && bytes > MOST_BYTES / 2;
    }

    /** The highest int if it stands for all keys. */
    synchronized int size() {
        return hasAll() ? Integer.MAX_VALUE : keys.size();
    }

    /** Empties it. Nothing is returned if it stood for all keys. */
    synchronized Optional<Set<Bytes>> take() {
        Optional<Set<Bytes>> taken = hasAll() ? Optional.empty() : Optional.of(keys);
        keys = new HashSet<>();
        bytes = 0;
        return taken;
    }
}
