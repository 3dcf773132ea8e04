package io.dotkv.redis.program;

import io.dotkv.commands.KeyEvent;
import io.dotkv.kernel.Key;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The announcements of the changes of a large program, in four bytes each. Each key and each kind of change is kept
 * only once, and the latches bound the number of the keys.
 */
final class PackedChanges {
    private static final int KIND_BITS = 12;
    private static final int CHUNK_CHANGES = 1_024;

    private record Kind(int database, boolean wakesWaiters, List<KeyEvent> events) {}

    private final Numbering<Key> keys = new Numbering<>(1 << (Integer.SIZE - KIND_BITS));
    private final Numbering<Kind> kinds = new Numbering<>(1 << KIND_BITS);
    private final List<int[]> chunks = new ArrayList<>();
    private int size;

    /** Returns false, and adds nothing, if the change would need a number that does not fit. */
    boolean add(Announcement.Change change) {
        int key = keys.numberOf(change.key());
        int kind = kinds.numberOf(new Kind(change.database(), change.wakesWaiters(), change.events()));
        if (key < 0 || kind < 0) {
            return false;
        } else if (size % CHUNK_CHANGES == 0) {
            chunks.add(new int[CHUNK_CHANGES]);
        }
        chunks.getLast()[size++ % CHUNK_CHANGES] = key << KIND_BITS | kind;
        return true;
    }

    private Announcement.Change get(int index) {
        int code = chunks.get(index / CHUNK_CHANGES)[index % CHUNK_CHANGES];
        Kind kind = kinds.values.get(code & ((1 << KIND_BITS) - 1));
        return new Announcement.Change(
                kind.database, keys.values.get(code >>> KIND_BITS), kind.wakesWaiters, kind.events);
    }

    /** Changes that were added one after the other. */
    final class Range extends AbstractList<Announcement.Change> {
        private final int from;
        private int to;

        /** Begins with the change that was added last. */
        Range() {
            this.from = size - 1;
            this.to = size;
        }

        /** Takes in the changes that were added since. */
        void extend() {
            to = size;
        }

        @Override
        public Announcement.Change get(int index) {
            return PackedChanges.this.get(from + Objects.checkIndex(index, size()));
        }

        @Override
        public int size() {
            return to - from;
        }
    }

    private static final class Numbering<T> {
        final List<T> values = new ArrayList<>();
        private final Map<T, Integer> numbers = new HashMap<>();
        private final int limit;

        Numbering(int limit) {
            this.limit = limit;
        }

        /** Negative if the value is new, and all numbers are taken. */
        int numberOf(T value) {
            Integer known = numbers.get(value);
            if (known != null || values.size() == limit) {
                return Objects.requireNonNullElse(known, -1);
            }
            numbers.put(value, values.size());
            values.add(value);
            return values.size() - 1;
        }
    }
}
