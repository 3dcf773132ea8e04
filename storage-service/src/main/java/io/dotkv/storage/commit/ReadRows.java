package io.dotkv.storage.commit;

import com.google.common.collect.Iterables;
import io.dotkv.commands.KeyRequest;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.replica.write.RollbackLog;
import java.util.List;
import java.util.Set;

/** The rows that a call reads, so that it can {@linkplain BatchWaits wait} for the batches that write them. */
@FunctionalInterface
public interface ReadRows {
    ReadRows NONE = _ -> false;

    boolean includes(Key row);

    /** Whether one of the rows may belong to one of these keys. There can be very many. */
    default boolean mayBeOf(Set<Key> keys) {
        return Iterables.any(keys, this::includes);
    }

    record Single(Key row) implements ReadRows {
        @Override
        public boolean includes(Key other) {
            return row.equals(other);
        }

        @Override
        public boolean mayBeOf(Set<Key> keys) {
            return keys.contains(RollbackLog.ownerOf(row));
        }
    }

    record OfCommands(List<? extends KeyRequest> commands) implements ReadRows {
        @Override
        public boolean includes(Key row) {
            return Iterables.any(commands, each -> each.key().equals(row));
        }

        @Override
        public boolean mayBeOf(Set<Key> keys) {
            return Iterables.any(commands, each -> keys.contains(each.key()));
        }
    }

    record Prefixed(Bytes prefix) implements ReadRows {
        @Override
        public boolean includes(Key row) {
            return row.bytes().startsWith(prefix);
        }

        /** Any other internal prefix can be that of rows which belong to a key, such as its pending pops. */
        @Override
        public boolean mayBeOf(Set<Key> keys) {
            if (!prefix.startsWith(Key.RESERVED) || prefix.length() > Key.MAX_BYTES) {
                return Key.RESERVED.startsWith(prefix) || Iterables.any(keys, this::includes);
            }
            Key start = new Key(prefix);
            Key owner = ElementRows.ownerOf(start);
            return owner != null
                    ? keys.contains(owner)
                    : (start.isInternal() && !KeySpace.isGroup(start)) || Iterables.any(keys, this::includes);
        }
    }
}
