package io.dotkv.storage.collection.calls;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.types.KeyKinds;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.ExpiryIndex;
import io.dotkv.storage.replica.store.NotServedException;
import java.util.Objects;

/** How a home tells a listing whether a key has expired. On the thread of the shard. */
final class ListedKeys {
    private ListedKeys() {}

    /** A listing meets all keys, so it must not end them by a clock that is far ahead of all others. */
    static long instantAt(StorageState.Found found, long wallMillis) {
        long furthestMillis = found.replica()
                .maintenance()
                .peers()
                .furthestMillis(found.shard().clock().monotonicNanos())
                .orElse(wallMillis);
        return Math.min(wallMillis, furthestMillis + ExpiryIndex.GRACE_MILLIS);
    }

    /**
     * Whether any home could show the stored row of a latched key. This answer needs no end mark. A listing cannot wait
     * for the latch, because it may be a part of the program that holds it.
     */
    static boolean mayExist(StorageState.Found found, Key key) {
        long millis = Math.min(found.shard().clock().wallMillis(), CommandSteps.reachedMillis(found));
        try {
            Row row = Objects.requireNonNull(found.replica().read(key, false));
            return !KeyKinds.of(key, row, millis).isEmpty();
        } catch (DamagedRowException e) {
            throw new NotServedException(e);
        }
    }
}
