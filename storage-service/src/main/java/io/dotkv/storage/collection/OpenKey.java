package io.dotkv.storage.collection;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Marks;
import io.dotkv.kernel.collections.CopyContext;
import io.dotkv.kernel.collections.Edit;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.GroupIndex;
import io.dotkv.kernel.collections.KeyState;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Range;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.kernel.types.LargeCollections;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A key that a batch or program has written, and therefore holds. Its further commands change no rows. They see the
 * stored key together with a {@link NetEdit}, and add to that edit. To <i>seal</i> the key is to stage the net edit as
 * one write. Nobody else changes a held key, so all that was read of it is kept until then.
 *
 * <p>Only a key with one kind of value and without any expiry takes edits. So the time of a command does not matter.
 * One thread at a time.
 */
final class OpenKey implements KeyState {
    /** A key is sealed before its edit and its read elements take more memory. */
    private static final long MAX_BYTES = 256 << 10;

    /** What an element is counted as beyond its own bytes, for its rows in the delta and in the rollback log. */
    private static final int ELEMENT_BYTES = 256;

    /** A command that skips or changes more elements gains nothing from an open key. */
    private static final int FEW = 32;

    private final Key key;
    private final NetEdit net;
    private final Map<Bytes, Optional<Element>> read = new HashMap<>();
    private final Map<Direction, Ahead> walks = new HashMap<>();
    private final LinkedHashMap<Range, Long> counts = new LinkedHashMap<>();
    private final List<Key> absentRows = new ArrayList<>();

    /** The elements that the net edit writes, by their orders. It is empty for a kind without an order. */
    private final TreeMap<Bytes, Element> written = new TreeMap<>();

    /** The orders of the stored elements that the net edit replaces or removes. */
    private final List<Bytes> hidden = new ArrayList<>();

    private final DotSet clock;
    private StoredKey stored;
    private CommandRunner.Attempt last;
    private long size;
    private long weightBytes;

    private record Direction(Range range, boolean isReverse) {}

    OpenKey(Key key, Kind kind, StoredKey stored, CommandRunner.Attempt attempt) {
        this.key = key;
        this.net = new NetEdit(kind);
        this.clock = stored.clock();
        this.stored = stored;
        this.last = attempt;
        this.size = kind == Kind.STRING ? 1 : stored.size(kind);
        this.weightBytes = stored.row().weightBytes();
    }

    /** Whether a key can be opened for edits of this kind. */
    static boolean suits(StoredKey stored, Kind kind) {
        for (Leaf leaf : stored.row().leaves()) {
            boolean isOfKind = ElementLeaves.kindOf(leaf) == kind || LargeCollections.headOf(leaf) == kind;
            if ((!isOfKind || leaf.expiresMillis() != 0) && !Marks.isRecord(leaf)) {
                return false;
            }
        }
        LargeCollection rows = kind == Kind.HASH ? stored.collection(kind).rows() : null;
        return stored.paged() == null && (rows == null || !rows.index().hasExpiring());
    }

    /** Begins a command, which reads through this state what is not yet known. */
    OpenKey over(StoredKey state) {
        stored = state;
        return this;
    }

    /** Adds an edit that {@linkplain NetEdit#mayFold may fold}. Returns false if it has to be staged instead. */
    boolean fold(Edit edit, CommandRunner.Attempt attempt) {
        if (edit.elements().size() > FEW || !net.takes(edit)) {
            return false;
        }
        // All is read first, because a read can fail.
        long bytes = 0;
        List<@Nullable Element> replaced = new ArrayList<>(edit.elements().size());
        for (Map.Entry<Bytes, Edit.Change> each : edit.elements().sequencedEntrySet()) {
            Element after = each.getValue().after();
            replaced.add(after != null && net.kind() == Kind.LIST ? null : elementOf(each.getKey()));
            bytes += weightOf(after == null ? 0 : after.sizeBytes());
        }
        if (weightBytes + bytes > MAX_BYTES) {
            return false;
        }
        LargeCollection rows = stored.isRead() ? stored.collection(net.kind()).rows() : null;
        if (rows != null) {
            rows.addAbsentRowsTo(absentRows);
        }
        Iterator<@Nullable Element> before = replaced.iterator();
        edit.elements().forEach((_, change) -> replace(before.next(), change.after()));
        net.add(edit);
        weightBytes += bytes;
        last = attempt;
        return true;
    }

    private void replace(@Nullable Element before, @Nullable Element after) {
        size += (after == null ? 0 : 1) - (before == null ? 0 : 1);
        if (net.kind().isOrdered() && before != null && written.remove(before.order()) == null) {
            hidden.add(before.order());
        }
        if (net.kind().isOrdered() && after != null) {
            written.put(after.order(), after);
        }
    }

    private long weightOf(long elementBytes) {
        return ELEMENT_BYTES + key.bytes().length() + elementBytes;
    }

    private void requireRoom() {
        if (weightBytes > MAX_BYTES) {
            throw new OpenKeys.MustSealException();
        }
    }

    /** About how much memory the key holds. It never shrinks. */
    long weightBytes() {
        return weightBytes;
    }

    /** The attempt of the last folded edit. */
    CommandRunner.Attempt attempt() {
        return last;
    }

    /** The net edit, to be planned on this state. The state learns which element rows need no second read. */
    Edit editFor(StoredKey state) {
        // If events leave the clock, an absent row can get a context.
        LargeCollection rows = absentRows.isEmpty() || !state.clock().containsAll(clock)
                ? null
                : state.collection(net.kind()).rows();
        if (rows != null) {
            absentRows.forEach(rows::noteAbsent);
        }
        return net.toEdit();
    }

    @Override
    public @Nullable Kind kind() {
        return size == 0 ? null : net.kind();
    }

    @Override
    public boolean has(Kind kind) {
        return kind == kind();
    }

    @Override
    public long expiresMillis() {
        return 0;
    }

    @Override
    public Bytes string() {
        return Objects.requireNonNullElse(net.string(), Bytes.EMPTY);
    }

    @Override
    public boolean takesLongStrings() {
        return true;
    }

    @Override
    public long size(Kind kind) {
        return has(kind) ? size : 0;
    }

    @Override
    public @Nullable Element element(Kind kind, Bytes name) {
        requireRoom();
        return has(kind) ? elementOf(name) : null;
    }

    private @Nullable Element elementOf(Bytes name) {
        Edit.Change change = net.changeOf(name);
        if (change != null) {
            return change.after();
        }
        Optional<Element> known = read.get(name);
        return known != null ? known.orElse(null) : keep(name, stored.element(net.kind(), name));
    }

    private @Nullable Element keep(Bytes name, @Nullable Element element) {
        weightBytes += weightOf(element == null ? name.length() : element.sizeBytes());
        read.put(name, Optional.ofNullable(element));
        return element;
    }

    @Override
    public Iterator<Element> walk(Kind kind, Range range, boolean isReverse, long skipped) {
        requireOrder(kind);
        if (skipped > FEW) {
            throw new OpenKeys.MustSealException();
        }
        NavigableMap<Bytes, Element> own = writtenIn(range);
        Iterator<Element> walk = walks.computeIfAbsent(new Direction(range, isReverse), Ahead::new)
                .mergedWith((isReverse ? own.descendingMap() : own)
                        .sequencedEntrySet()
                        .iterator());
        Iterators.advance(walk, (int) skipped);
        return walk;
    }

    @Override
    public long count(Kind kind, Range range) {
        if (range.equals(Range.ALL)) {
            return size(kind);
        }
        requireOrder(kind);
        long count = counts.computeIfAbsent(range, _ -> {
            weigh(range);
            return stored.count(kind, range);
        });
        return count + writtenIn(range).size() - Iterables.size(Iterables.filter(hidden, range::contains));
    }

    /** The order of a set or hash depends on the rows of its elements, and a seal must not change it. */
    private void requireOrder(Kind kind) {
        requireRoom();
        if (kind != net.kind() || !kind.isOrdered()) {
            throw new OpenKeys.MustSealException();
        }
    }

    private void weigh(Range range) {
        weightBytes += weightOf((long) range.from().length()
                + (range.to() == null ? 0 : range.to().length()));
    }

    private NavigableMap<Bytes, Element> writtenIn(Range range) {
        Bytes to = range.to();
        if (to == null) {
            return written.tailMap(range.from(), true);
        }
        return to.compareTo(range.from()) <= 0
                ? Collections.emptyNavigableMap()
                : written.subMap(range.from(), true, to, false);
    }

    @Override
    public Iterator<Element> scan(Kind kind, long fromHash) {
        throw new OpenKeys.MustSealException();
    }

    @Override
    public boolean hasAllBefore(Kind kind, Bytes name) {
        throw new OpenKeys.MustSealException();
    }

    @Override
    public long eventsSinceGap(Kind kind, Bytes name) {
        throw new OpenKeys.MustSealException();
    }

    @Override
    public GroupIndex groupIndex() {
        throw new OpenKeys.MustSealException();
    }

    @Override
    public CopyContext copyContext(Kind kind) {
        throw new OpenKeys.MustSealException();
    }

    @Override
    public Bytes version() {
        throw new OpenKeys.MustSealException();
    }

    /** The first stored elements of a walk. Each read takes more of them, so that many pops need few searches. */
    private final class Ahead {
        private final boolean isReverse;
        private final List<Element> elements = new ArrayList<>();

        /** The range after those elements; null if it has none. */
        private @Nullable Range rest;

        /** The net edit has changed all elements before this index. */
        private int first;

        Ahead(Direction direction) {
            isReverse = direction.isReverse;
            rest = direction.range;
            weigh(direction.range);
        }

        Iterator<Element> mergedWith(Iterator<Map.Entry<Bytes, Element>> ofEdit) {
            PeekingIterator<Map.Entry<Bytes, Element>> own = Iterators.peekingIterator(ofEdit);
            first = unchangedFrom(first);
            return new AbstractIterator<>() {
                private int at = first;

                @Override
                protected @Nullable Element computeNext() {
                    at = unchangedFrom(at);
                    if (at < elements.size()
                            && (!own.hasNext()
                                    || isBefore(
                                            elements.get(at).order(), own.peek().getKey()))) {
                        return elements.get(at++);
                    }
                    return own.hasNext() ? own.next().getValue() : endOfData();
                }
            };
        }

        private boolean isBefore(Bytes order, Bytes other) {
            return isReverse ? order.compareTo(other) > 0 : order.compareTo(other) < 0;
        }

        private int unchangedFrom(int index) {
            int at = index;
            while ((at < elements.size() || readMore())
                    && net.changeOf(elements.get(at).name()) != null) {
                at++;
            }
            return at;
        }

        private boolean readMore() {
            Range range = rest;
            if (range == null) {
                return false;
            }
            int before = elements.size();
            Iterator<Element> walk = stored.walk(net.kind(), range, isReverse, 0);
            while (elements.size() <= before + before / 2) {
                requireRoom();
                if (!walk.hasNext()) {
                    rest = null;
                    break;
                }
                Element next = walk.next();
                keep(next.name(), next);
                elements.add(next);
                rest = isReverse
                        ? new Range(range.from(), next.order())
                        : new Range(Range.above(next.order()), range.to());
            }
            return elements.size() > before;
        }
    }
}
