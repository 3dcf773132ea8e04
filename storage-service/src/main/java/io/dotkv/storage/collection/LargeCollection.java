package io.dotkv.storage.collection;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.EndMarks;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.GroupIndex;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Range;
import io.dotkv.kernel.collections.Scores;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.NotServedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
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

    /** The end marks of a hash that are ahead of {@link #nowMillis}. They end only the fields that they have seen. */
    private final EndMarks ends;

    /** All fields that expire up to this time have an end mark. */
    private final long markedMillis;

    private final List<Overlay.Walk> walks = new ArrayList<>(0);
    private final LinkedHashMap<Key, Row> known = new LinkedHashMap<>();
    private long knownBytes;
    private @Nullable Boolean isEmpty;

    /**
     * An element that is read on demand. Its {@code place} is its sort key in the walk: its digest in
     * {@link #byDigest}, and its order in {@link #byOrder}.
     */
    record Found(Bytes place, Supplier<Element> element) {}

    /** @param ofKey the row of the key; it may be empty unless some fields have an expiry */
    LargeCollection(CollectionPorts ports, ElementIndex index, Row ofKey, long nowMillis) {
        this.ports = ports;
        this.index = index;
        this.kind = index.keys().kind();
        this.markedMillis = markedMillis(ofKey);
        this.nowMillis = Math.max(nowMillis, markedMillis);
        this.ends = EndMarks.in(ofKey, this.nowMillis);
    }

    /** Each change of a field writes a head. So a mark has seen all fields unless a later write has left a head. */
    private static long markedMillis(Row ofKey) {
        long last = 0;
        for (Leaf mark : EndMarks.in(ofKey, 0).marks()) {
            DotSet seen = EndMarks.clockOf(mark);
            boolean hasSeenAll = LargeCollections.heads(ofKey, Kind.HASH).stream()
                    .allMatch(head -> seen.contains(head.dot())
                            || (head.time().equals(mark.time())
                                    && head.dot().actor().equals(mark.dot().actor())));
            last = hasSeenAll ? Math.max(last, mark.expiresMillis()) : last;
        }
        return last;
    }

    ElementIndex index() {
        return index;
    }

    long size() {
        return ends.areNone() ? index.sizeAt(nowMillis) : index.sizeAt(ends.lastMillis()) + spared(Long.MAX_VALUE);
    }

    boolean isEmpty() {
        if (isEmpty == null) {
            isEmpty =
                    ends.areNone() ? index.isEmptyAt(nowMillis) : index.isEmptyAt(ends.lastMillis()) && spared(1) == 0;
        }
        return isEmpty;
    }

    /** Counts the live fields that expire up to the last end mark, as far as a limit. */
    private long spared(long limit) {
        long count = 0;
        try (Overlay.Walk walk = index.walkOrder(expiring(nowMillis, ends.lastMillis()), false)) {
            while (count < limit && walk.hasNext()) {
                ports.indexes().step();
                count += live(ports.row(index.rowKey(walk.next().value()))).isEmpty() ? 0 : 1;
            }
        }
        return count;
    }

    /** The last expiry of a field between a time and now, if it may lack an end mark; otherwise 0. */
    long lastUnmarkedAfter(long millis) {
        long sinceMillis = Math.max(millis, markedMillis);
        if (sinceMillis >= nowMillis) {
            return 0;
        }
        try (Overlay.Walk walk = index.walkOrder(expiring(sinceMillis, nowMillis), true)) {
            return walk.hasNext() ? expiryOf(ports.row(index.rowKey(walk.next().value()))) : 0;
        }
    }

    /**
     * Whether a field has ended, but the times of a new write may not tell that: the expiry is after {@code millis}, or
     * a clock that was ahead has dated the field after its expiry.
     */
    boolean hasEndedEarly(Bytes name, long millis) {
        Row row = row(name);
        long expiry = expiryOf(row);
        return expiry != 0
                && (expiry > millis || expiry <= Leaf.newestTime(row.leaves()).millis())
                && live(row).isEmpty();
    }

    private long expiryOf(Row field) {
        return ElementLeaves.expiryOfRow(kind, index.undeleted(field));
    }

    private static Range expiring(long afterMillis, long lastMillis) {
        return new Range(FieldExpiry.boundAt(afterMillis), FieldExpiry.boundAt(lastMillis));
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

    /** Adds the keys of the rows that were read by name, and do not exist. */
    void addAbsentRowsTo(List<Key> keys) {
        known.forEach((key, row) -> {
            if (row.equals(Row.EMPTY)) {
                keys.add(key);
            }
        });
    }

    void noteAbsent(Key row) {
        known.put(row, Row.EMPTY);
    }

    List<Leaf> live(Row row) {
        List<Leaf> undeleted = ends.remaining(index.undeleted(row), row);
        return (undeleted.equals(row.leaves()) ? row : new Row(undeleted, row.context()))
                .liveAt(nowMillis)
                .leaves();
    }

    /** The elements by digest (the hash of the name), beginning at {@code from} and without those in {@code hidden}. */
    Iterator<Found> byDigest(Bytes from, Set<Bytes> hidden) {
        return byDigest(
                from, hidden, (digest, leaves) -> new Found(digest, () -> ElementLeaves.elementOfRow(kind, leaves)));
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
