package io.dotkv.replication.scrub;

import io.dotkv.kernel.Key;
import java.util.LinkedHashSet;
import java.util.Optional;

/**
 * The keys of which reads have found a value at one replica and its absence at another. Nearly all are deletes that
 * were on their way. The newest comes first and the oldest is dropped, since a damaged key is noted again by each read.
 *
 * <p>Any thread.
 */
final class SuspectKeys {
    private static final int MOST = 64;

    private final LinkedHashSet<Key> keys = new LinkedHashSet<>();

    synchronized void note(Key key) {
        keys.addLast(key);
        if (keys.size() > MOST) {
            keys.removeFirst();
        }
    }

    synchronized Optional<Key> take() {
        return keys.isEmpty() ? Optional.empty() : Optional.of(keys.removeLast());
    }
}
