package io.dotkv.storage.replica.write;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.storage.api.FewKeys;
import io.dotkv.storage.api.strict.KeySpace;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Supplier;

/**
 * Remembers which databases have no key in a replica, so that a search need not open a cursor for them again. The
 * strict keys count as the database {@link FewKeys#STRICT}.
 *
 * <p>A database gets a new version after the engine has a batch with one of its keys, and before that batch is
 * acknowledged. A search takes the version before it reads. So if it misses a key, its finding is outdated by the time
 * of the acknowledgement.
 *
 * <p>The public methods on any thread, and the others on the shard.
 */
public final class EmptyDatabases {

    private static final Bytes STRICT_PREFIX = KeySpace.KEYS.prefix();

    /** The lowest bit of a version says that the database was found empty. */
    private final AtomicLongArray versions = new AtomicLongArray(FewKeys.STRICT + 1);

    /** One bit for each database of which the present batch stores a key. */
    private int stored;

    void storing(Key row) {
        if (!row.isReserved() || DatabaseKeys.databaseOf(row) != 0) {
            stored |= 1 << DatabaseKeys.databaseOf(row);
        } else if (row.bytes().startsWith(STRICT_PREFIX)) {
            stored |= 1 << FewKeys.STRICT;
        }
    }

    /** The engine has the batch. */
    void written() {
        for (; stored != 0; stored &= stored - 1) {
            int database = Integer.numberOfTrailingZeros(stored);
            versions.set(database, (versions.get(database) | 1) + 1);
        }
    }

    /** The keys that a search of the engine finds. It does not run if the database is known to be empty. */
    public List<Key> unlessEmpty(int database, Supplier<List<Key>> search) {
        long version = versions.get(database);
        if ((version & 1) == 1) {
            return List.of();
        }
        List<Key> found = search.get();
        if (found.isEmpty()) {
            versions.compareAndSet(database, version, version | 1);
        }
        return found;
    }
}
