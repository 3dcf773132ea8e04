package io.dotkv.engine.journal.lane;

import io.dotkv.engine.journal.table.Memtable;
import io.dotkv.storage.api.engine.Cursor;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The memtables of a lane at a moment. All that is older is in the engine behind.
 *
 * @param open takes the writes
 * @param limit the state of the open table that readers see
 * @param sealed waits for its checkpoint, or is in it
 */
record LaneTables(Memtable open, int limit, @Nullable Memtable sealed) {
    /** Pins both or none. It fails when the lane has other tables by now. */
    boolean pin() {
        if (!open.pin()) {
            return false;
        }
        if (sealed != null && !sealed.pin()) {
            open.unpin();
            return false;
        }
        return true;
    }

    void unpin() {
        open.unpin();
        if (sealed != null) {
            sealed.unpin();
        }
    }

    /** Whether both have the same tables, whatever their limits. */
    boolean hasTablesOf(LaneTables other) {
        return open.equals(other.open) && Objects.equals(sealed, other.sealed);
    }

    /** As {@link Memtable#get}. */
    byte @Nullable [] get(byte[] key, int hash) {
        byte[] value = open.get(key, hash, limit);
        return sealed != null && Memtable.isUnknown(value) ? sealed.get(key, hash, sealed.limit()) : value;
    }

    /** As {@link Memtable#over}. */
    Cursor over(Cursor older, byte[] from, byte[] to) {
        return open.over(sealed == null ? older : sealed.over(older, from, to, sealed.limit()), from, to, limit);
    }

    long bytesWithin(byte[] from, byte[] to) {
        return open.bytesWithin(from, to) + (sealed == null ? 0 : sealed.bytesWithin(from, to));
    }

    long sizeBytes() {
        return open.sizeBytes() + (sealed == null ? 0 : sealed.sizeBytes());
    }
}
