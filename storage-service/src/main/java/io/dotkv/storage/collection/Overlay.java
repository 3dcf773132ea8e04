package io.dotkv.storage.collection;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Range;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Changes of a range of engine keys that are not written yet, and walks that show them. All changes of the range pass
 * here, which keeps its {@link KnownGaps} true.
 */
final class Overlay {

    /** A key, and its value if the engine has it. */
    record Entry(Bytes key, Bytes value, boolean isStaged) {}

    private final TreeMap<Bytes, Optional<byte[]>> sorted = new TreeMap<>();

    /** The latest changes. Most are written before any walk needs them in order. */
    private List<Map.Entry<Bytes, Optional<byte[]>>> unsorted = new ArrayList<>();

    private final KnownGaps gaps;
    private boolean hidesStored;

    Overlay(KnownGaps gaps) {
        this.gaps = gaps;
    }

    void put(byte[] key, byte[] value) {
        gaps.filled(Bytes.wrap(key));
        unsorted.add(Map.entry(Bytes.wrap(key), Optional.of(value)));
    }

    void delete(byte[] key) {
        gaps.emptied(Bytes.wrap(key));
        unsorted.add(Map.entry(Bytes.wrap(key), Optional.empty()));
    }

    private NavigableMap<Bytes, Optional<byte[]>> staged() {
        unsorted.forEach(change -> sorted.put(change.getKey(), change.getValue()));
        unsorted.clear();
        return sorted;
    }

    /** Deletes the whole range. */
    void wipe() {
        sorted.clear();
        unsorted = new ArrayList<>();
        hidesStored = true;
    }

    /** @param from the start of the whole range */
    void addTo(Engine.Batch batch, byte[] from, byte[] to) {
        if (hidesStored) {
            batch.deleteRange(from, to);
        }
        staged().forEach((key, value) ->
                value.ifPresentOrElse(bytes -> batch.put(key.array(), bytes), () -> batch.delete(key.array())));
    }

    /** The engine has all changes. */
    void written() {
        sorted.clear();
        unsorted = new ArrayList<>();
        hidesStored = false;
    }

    /** The entries from a key to before another. Nothing may be staged here until the walk is closed. */
    Walk walk(View view, byte[] from, byte[] to, boolean isReverse) {
        return new Walk(view, Bytes.wrap(from), Bytes.wrap(to), isReverse);
    }

    private Scan scan(View view, Bytes from, Bytes to, boolean isReverse) {
        NavigableMap<Bytes, Optional<byte[]>> within = staged().subMap(from, true, to, false);
        return new Scan(
                view.scan(from.array(), (hidesStored ? from : to).array()),
                (isReverse ? within.descendingMap() : within).entrySet().iterator(),
                isReverse ? to : null);
    }

    @Nullable
    Entry get(View view, Bytes key) {
        Optional<byte[]> change = staged().get(key);
        byte[] value = change != null ? change.orElse(null) : hidesStored ? null : view.get(key.array());
        return value == null ? null : new Entry(key, Bytes.wrap(value), change != null);
    }

    /**
     * Jumps over the known gaps, and scans between them. It gets the key behind a gap without a cursor, because a seek
     * passes deleted keys too.
     */
    final class Walk extends AbstractIterator<Entry> implements AutoCloseable {

        private final View view;
        private final boolean isReverse;

        /** What is still to be walked. */
        private Bytes from;

        private Bytes to;
        private @Nullable Scan scan;
        private Bytes scanEnd = Bytes.EMPTY;

        /** Whether it has found nothing since a jump. To widen that gap takes no memory, and joins it to the next. */
        private boolean isBehindGap;

        private @Nullable Entry known;

        private Walk(View view, Bytes from, Bytes to, boolean isReverse) {
            this.view = view;
            this.from = from;
            this.to = to;
            this.isReverse = isReverse;
        }

        /** @param entry exists, and the range has none before it in the direction of the walk; null if none is known */
        Walk beginningWith(@Nullable Entry entry) {
            known = entry != null && entry.key.compareTo(from) >= 0 && entry.key.compareTo(to) < 0 ? entry : null;
            return this;
        }

        @Override
        protected @Nullable Entry computeNext() {
            while (from.compareTo(to) < 0) {
                Entry found = known != null ? known : scan != null ? step(scan) : isReverse ? jumpDown() : jumpUp();
                known = null;
                if (found != null) {
                    isBehindGap = false;
                    moveTo(isReverse ? found.key : Range.above(found.key));
                    return found;
                }
            }
            return endOfData();
        }

        private @Nullable Entry step(Scan open) {
            Entry found = open.hasNext() ? open.next() : null;
            if (open.cursor.passed() >= KnownGaps.MANY_PASSED || isBehindGap) {
                Bytes reached = found == null ? scanEnd : isReverse ? Range.above(found.key) : found.key;
                gaps.learn(isReverse ? reached : from, isReverse ? to : reached);
            }
            if (found == null) {
                moveTo(scanEnd);
                close();
            }
            return found;
        }

        /** Jumps over a gap to the entry behind it, if that is there, or else begins a scan up to the next gap. */
        private @Nullable Entry jumpUp() {
            KnownGaps.Gap gap = gaps.atOrAbove(from);
            if (gap == null || gap.from().compareTo(from) > 0) {
                scanEnd = gap == null || gap.from().compareTo(to) > 0 ? to : gap.from();
                scan = scan(view, from, scanEnd, false);
                return null;
            }
            gaps.used(gap);
            isBehindGap = true;
            from = gap.to();
            return atBound();
        }

        private @Nullable Entry jumpDown() {
            KnownGaps.Gap gap = gaps.below(to);
            if (gap == null || gap.to().compareTo(to) < 0) {
                scanEnd = gap == null || gap.to().compareTo(from) < 0 ? from : gap.to();
                scan = scan(view, scanEnd, to, true);
                return null;
            }
            gaps.used(gap);
            isBehindGap = true;
            to = gap.from();
            return atBound();
        }

        /** The entry with the very next key that there can be, if it exists. */
        private @Nullable Entry atBound() {

            if (!isReverse) {
                return from.compareTo(to) < 0 ? get(view, from) : null;
            }
            // Only a bound that ends with a zero has a key directly below it.
            boolean isAboveKey = from.compareTo(to) < 0 && to.array()[to.length() - 1] == 0;
            return isAboveKey ? get(view, Bytes.wrap(Arrays.copyOf(to.array(), to.length() - 1))) : null;
        }

        private void moveTo(Bytes bound) {
            if (isReverse) {
                to = bound;
            } else {
                from = bound;
            }
        }

        @Override
        public void close() {
            if (scan != null) {
                scan.close();
                scan = null;
            }
        }
    }

    /** Merges the stored and the staged entries. */
    private static final class Scan extends AbstractIterator<Entry> implements AutoCloseable {

        private final Cursor cursor;
        private final PeekingIterator<Map.Entry<Bytes, Optional<byte[]>>> staged;
        private final int direction;
        private @Nullable Bytes stored;
        private boolean isTaken = true;

        /** @param end where a descending walk begins; null for an ascending one */
        private Scan(Cursor cursor, Iterator<Map.Entry<Bytes, Optional<byte[]>>> staged, @Nullable Bytes end) {
            this.cursor = cursor;
            this.staged = Iterators.peekingIterator(staged);
            this.direction = end == null ? 1 : -1;
            this.stored = end;
        }

        private int compareToStaged(Bytes next) {
            Bytes first = staged.peek().getKey();
            return direction * Integer.signum(next.compareTo(first));
        }

        @Override
        protected @Nullable Entry computeNext() {
            while (true) {
                Bytes next = nextStored();
                if (!staged.hasNext() && next == null) {
                    return endOfData();
                }
                int order = next == null ? 1 : staged.hasNext() ? compareToStaged(next) : -1;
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
