package io.dotkv.storage.collection;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import io.dotkv.kernel.Bytes;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.View;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Changes of a range of engine keys that are not written yet, and walks that show them. */
final class Overlay {

    /** A key, and its value if the engine has it. */
    record Entry(Bytes key, Bytes value, boolean isStaged) {}

    private final TreeMap<Bytes, Optional<byte[]>> staged = new TreeMap<>();
    private boolean hidesStored;

    void put(byte[] key, byte[] value) {
        staged.put(Bytes.wrap(key), Optional.of(value));
    }

    void delete(byte[] key) {
        staged.put(Bytes.wrap(key), Optional.empty());
    }

    /** Deletes the whole range. */
    void wipe() {
        staged.clear();
        hidesStored = true;
    }

    /** @param from the start of the whole range */
    void addTo(Engine.Batch batch, byte[] from, byte[] to) {
        if (hidesStored) {
            batch.deleteRange(from, to);
        }
        staged.forEach((key, value) ->
                value.ifPresentOrElse(bytes -> batch.put(key.array(), bytes), () -> batch.delete(key.array())));
    }

    /** The engine has all changes. */
    void written() {
        staged.clear();
        hidesStored = false;
    }

    /** The entries from a key to before another. Nothing may be staged here until the walk is closed. */
    Walk walk(View view, byte[] from, byte[] to, boolean isReverse) {
        Bytes start = Bytes.wrap(from);
        Bytes end = Arrays.compareUnsigned(from, to) < 0 ? Bytes.wrap(to) : start;
        NavigableMap<Bytes, Optional<byte[]>> within = staged.subMap(start, true, end, false);
        return new Walk(
                view.scan(from, hidesStored ? from : end.array()),
                (isReverse ? within.descendingMap() : within).entrySet().iterator(),
                isReverse ? end : null);
    }

    /** Merges the stored and the staged entries. */
    static final class Walk extends AbstractIterator<Entry> implements AutoCloseable {

        private final Cursor cursor;
        private final PeekingIterator<Map.Entry<Bytes, Optional<byte[]>>> staged;
        private final int direction;
        private @Nullable Bytes stored;
        private boolean isTaken = true;

        /** @param end where a descending walk begins; null for an ascending one */
        private Walk(Cursor cursor, Iterator<Map.Entry<Bytes, Optional<byte[]>>> staged, @Nullable Bytes end) {
            this.cursor = cursor;
            this.staged = Iterators.peekingIterator(staged);
            this.direction = end == null ? 1 : -1;
            this.stored = end;
        }

        @Override
        protected @Nullable Entry computeNext() {
            while (true) {
                Bytes next = nextStored();
                if (!staged.hasNext() && next == null) {
                    return endOfData();
                }
                int order = next == null
                        ? 1
                        : staged.hasNext()
                                ? direction * next.compareTo(staged.peek().getKey())
                                : -1;
                isTaken = order <= 0;
                if (next != null && order < 0) {
                    return new Entry(next, Bytes.wrap(cursor.value()), false);
                }
                Map.Entry<Bytes, Optional<byte[]>> change = staged.next();
                if (change.getValue().isPresent()) {
                    return new Entry(
                            change.getKey(), Bytes.wrap(change.getValue().get()), true);
                }
            }
        }

        private @Nullable Bytes nextStored() {
            if (isTaken) {
                boolean isFound = direction > 0 ? cursor.next() : stored != null && cursor.seekBefore(stored.array());
                stored = isFound ? Bytes.wrap(cursor.key()) : null;
                isTaken = false;
            }
            return stored;
        }

        @Override
        public void close() {
            cursor.close();
        }
    }
}
