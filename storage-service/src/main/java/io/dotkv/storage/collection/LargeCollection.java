package io.dotkv.storage.collection;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.GroupIndex;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Range;
import io.dotkv.kernel.collections.Scores;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.NotServedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The element rows of a collection, as one command reads them. The replica's <i>index</i> of the collection has its
 * size and the order of its elements. The <i>digest</i> of an element is the hash of its name, and its <i>order</i> is
 * its sort key: its score or position, followed by its name.
 *
 * <p>Close this object before anything is staged. Its open walks iterate over the staged changes too, so these must not
 * change meanwhile.
 */
final class LargeCollection implements AutoCloseable {

    /** Up to this many bytes of rows that a command has read are cached for its write. */
    private static final long KNOWN_BYTES = 4 << 20;

    private final CollectionPorts ports;
    private final ElementIndex index;
    private final Kind kind;
    private final long nowMillis;
    private final List<Overlay.Walk> walks = new ArrayList<>(0);
    private final LinkedHashMap<Key, Row> known = new LinkedHashMap<>();
    private long knownBytes;
    private @Nullable Boolean isEmpty;

    /**
     * An element that is read on demand. Its {@code place} is its sort key in the walk: its digest in
     * {@link #byDigest}, and its order in {@link #byOrder}.
     */
    record Found(Bytes place, Supplier<Element> element) {}

    LargeCollection(CollectionPorts ports, ElementIndex index, long nowMillis) {
        this.ports = ports;
        this.index = index;
        this.kind = index.keys().kind();
        this.nowMillis = nowMillis;
    }

    ElementIndex index() {
        return index;
    }

    long size() {
        return index.sizeAt(nowMillis);
    }

    boolean isEmpty() {
        if (isEmpty == null) {
            isEmpty = index.isEmptyAt(nowMillis);
        }
        return isEmpty;
    }

    /**
     * The fields that have expired after a time: those that the command has read by name, and up to {@code limit}
     * others. Each row has only its undeleted leaves.
     */
    List<Row> expiredSince(LongSupplier since, int limit) {
        long sinceMillis = index.hasExpiring() ? since.getAsLong() : Long.MAX_VALUE;
        if (sinceMillis >= nowMillis) {
            return List.of();
        }
        LinkedHashMap<Key, Row> rows = new LinkedHashMap<>(known);
        Range between = new Range(FieldExpiry.boundAt(sinceMillis), FieldExpiry.boundAt(nowMillis));
        try (Overlay.Walk walk = index.walkOrder(between, false)) {
            long bytes = 0;
            for (int left = limit; left > 0 && bytes < KNOWN_BYTES && walk.hasNext(); left--) {
                bytes += rows.computeIfAbsent(index.rowKey(walk.next().value()), ports::row)
                        .weightBytes();
            }
        }
        return rows.sequencedValues().stream()
                .map(row -> new Row(index.undeleted(row), row.context()))
                .filter(row -> {
                    long millis = FieldExpiry.millisOf(kind, row.leaves());
                    return millis > sinceMillis && millis <= nowMillis;
                })
                .toList();
    }

    /** The live leaves in the row of an element. */
    List<Leaf> leaves(Bytes name) {
        return live(row(name));
    }

    /** The row of an element as it is stored. */
    Row row(Bytes name) {
        ports.indexes().step();
        Key key = index.rowKey(Element.digestOf(name));
        Row row = known.get(key);
        if (row == null) {
            row = ports.row(key);
            knownBytes += key.bytes().length() + row.weightBytes();
            if (knownBytes <= KNOWN_BYTES) {
                known.put(key, row);
            }
        }
        return row;
    }

    /**
     * Whether an element has a row, and the base of the replica's clock covers the dots of all its live leaves. The
     * replica then has all that the element's writers wrote before it. So an earlier element of theirs that is absent
     * was removed, and cannot arrive later.
     */
    boolean hasAllBefore(Bytes name) {
        List<Leaf> leaves = leaves(name);
        return !leaves.isEmpty() && ports.rows().clock().base().containsAll(Row.dotsOf(leaves));
    }

    long eventsSinceGap(Bytes name) {
        return GroupDoubts.eventsSinceGap(leaves(name), ports.rows().clock());
    }

    @Nullable
    Row knownRow(Key key) {
        return known.get(key);
    }

    List<Leaf> live(Row row) {
        List<Leaf> undeleted = index.undeleted(row);
        return (undeleted.equals(row.leaves()) ? row : new Row(undeleted, row.context()))
                .liveAt(nowMillis)
                .leaves();
    }

    /** The elements by digest (the hash of the name), beginning at {@code from} and without those in {@code hidden}. */
    Iterator<Found> byDigest(Bytes from, Set<Bytes> hidden) {
        return byDigest(
                from, hidden, (digest, leaves) -> new Found(digest, () -> FieldExpiry.elementOfRow(kind, leaves)));
    }

    /** The live leaves of each element. */
    Iterator<List<Leaf>> all() {
        return byDigest(Bytes.EMPTY, Set.of(), (_, leaves) -> leaves);
    }

    private <T> Iterator<T> byDigest(Bytes from, Set<Bytes> hidden, BiFunction<Bytes, List<Leaf>, T> shown) {
        boolean isListed = index.isSparse();
        Overlay.Walk walk = opened(isListed ? index.walkDigests(from) : index.walkRows(from));
        return new AbstractIterator<>() {
            @Override
            protected @Nullable T computeNext() {
                while (walk.hasNext()) {
                    ports.indexes().step();
                    Overlay.Entry entry = walk.next();
                    Bytes digest =
                            isListed ? index.listedIn(entry) : index.keys().digestIn(ElementIndex.keyOf(entry));
                    List<Leaf> leaves = live(isListed ? ports.row(index.rowKey(digest)) : rowOf(entry));
                    if (!leaves.isEmpty() && !hidden.contains(digest)) {
                        return shown.apply(digest, leaves);
                    }
                }
                return endOfData();
            }
        };
    }

    /** The elements of a range by {@link Element#order}, without those whose digests are in {@code hidden}. */
    Iterator<Found> byOrder(Range range, boolean isReverse, Set<Bytes> hidden) {
        Overlay.Walk walk = opened(index.walkOrder(range, isReverse));
        if (walk.hasNext()) {
            index.order().foundFirst(range, isReverse, walk.peek());
        }
        return Iterators.transform(
                Iterators.filter(walk, entry -> hidden.isEmpty() || !hidden.contains(entry.value())), entry -> {
                    ports.indexes().step();
                    Bytes order = index.order().orderOf(entry);
                    return new Found(order, () -> element(order, entry.value()));
                });
    }

    /** The order of a sorted set's member contains its score and name, so a row is read only for a long name. */
    private Element element(Bytes order, Bytes digest) {
        if (!kind.hasValues() && order.length() <= Scores.BYTES + Element.MAX_SORTED_NAME_BYTES) {
            return new Element(
                    Bytes.wrap(Arrays.copyOfRange(order.array(), Scores.BYTES, order.length())),
                    Bytes.wrap(Arrays.copyOf(order.array(), Scores.BYTES)),
                    Bytes.EMPTY);
        }
        return read(digest);
    }

    /**
     * The index of the consumer groups of a stream. Null for other collections, and while that index still lacks
     * records, as it does at first in a data folder of format 5. Each call adds some of the missing records.
     */
    @Nullable
    GroupIndex groupIndex() {
        GroupRecords records = index.groups();
        return records == null ? null : IndexedGroups.of(this, records, ports.indexes());
    }

    /** The element whose digest an index lists. */
    Element listed(Bytes digest) {
        ports.indexes().step();
        return read(digest);
    }

    private Element read(Bytes digest) {
        List<Leaf> leaves = index.undeleted(ports.row(index.rowKey(digest)));
        if (leaves.isEmpty()) {
            throw new StaleIndexException(index);
        }
        return ElementLeaves.element(kind, leaves);
    }

    /** The index lists an element that has no row, because the row was lost without a write that updates the index. */
    static final class StaleIndexException extends RuntimeException {

        final transient ElementIndex index;

        StaleIndexException(ElementIndex index) {
            super(null, null, false, false);
            this.index = index;
        }
    }

    private Row rowOf(Overlay.Entry entry) {
        try {
            return ElementIndex.rowOf(entry, ports.rows());
        } catch (DamagedRowException e) {
            throw new NotServedException(e);
        }
    }

    /** The walk is closed when the command ends. */
    Overlay.Walk opened(Overlay.Walk walk) {
        walks.add(walk);
        return walk;
    }

    @Override
    public void close() {
        walks.forEach(Overlay.Walk::close);
        walks.clear();
    }
}
