package io.dotkv.storage.collection;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.PeekingIterator;
import com.google.common.primitives.Longs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.GroupIndex;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Range;
import io.dotkv.kernel.collections.StreamRecords;
import io.dotkv.kernel.types.ElementLeaves;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One collection of a key: its <i>inline</i> leaves, which are in the row of the key, and its element rows if it has
 * any. After concurrent writes an element can be in both. It then has the leaves of both, and counts once. An inline
 * value that a newer value in the element's row has superseded stays hidden when that newer value is removed or
 * expires.
 *
 * <p>The <i>index</i> is the {@link ElementIndex}, in which the replica keeps the number and the order of the element
 * rows. It does not count inline elements.
 */
final class StoredCollection {

    private static final Comparator<LargeCollection.Found> ASCENDING =
            (left, right) -> left.place().compareTo(right.place());

    /** To skip or count this many elements or more, a look-up by position in the index is cheaper than a walk. */
    private static final int FAR = RankSamples.DISTANCE / 2;

    private final Kind kind;
    private final Row ofKey;
    private final List<Leaf> inline;
    private final @Nullable LargeCollection large;
    private final @Nullable InlineSpan span;

    /** The hashes of the names (digests) of the inline elements that also have a row. */
    private final Set<Bytes> inBoth = new HashSet<>();

    /** The sort keys under which the index lists the rows of the elements in {@link #inBoth}. */
    private final List<Bytes> hiddenOrders = new ArrayList<>(0);

    private @Nullable SequencedMap<Bytes, List<Leaf>> named;

    /** @param inline the live leaves of the kind in {@code ofKey}, the row of the key */
    StoredCollection(Kind kind, Row ofKey, List<Leaf> inline, @Nullable LargeCollection large) {
        this.kind = kind;
        this.ofKey = ofKey;
        this.inline = inline;
        this.large = large;
        this.span = large == null ? null : large.index().inlineSpanOf(inline);
    }

    boolean isEmpty() {
        return large == null
                ? inline.isEmpty()
                : large.isEmpty() && inlineElements().isEmpty();
    }

    boolean isLarge() {
        return large != null;
    }

    @Nullable
    LargeCollection rows() {
        return large;
    }

    /** The row of an element if the command has read it by name; otherwise null. */
    @Nullable
    Row knownRow(Key key) {
        return large == null ? null : large.knownRow(key);
    }

    long size() {
        int inlineElements = span == null ? inlineElements().size() : span.size();
        return large == null ? inlineElements : inlineElements + large.size() - inBoth.size();
    }

    @Nullable
    Element element(Bytes name) {
        Bytes path = ElementLeaves.pathOf(kind, name);
        Row row = large == null ? Row.EMPTY : large.row(name);
        List<Leaf> leaves = new ArrayList<>(large == null ? List.of() : large.live(row));
        int inRow = leaves.size();
        for (Leaf leaf : inline) {
            if (leaf.path().startsWith(path) && !hasLost(leaf, row)) {
                leaves.add(leaf);
            }
        }
        if (leaves.isEmpty()) {
            return null;
        }
        return leaves.size() == inRow ? ElementLeaves.elementOfRow(kind, leaves) : ElementLeaves.element(kind, leaves);
    }

    /**
     * Whether the element's row has a newer value or a removal mark that supersedes an inline value. Only a value that
     * a Redis command has written can be superseded in this way, and the {@linkplain Leaf#role role} of its leaf tells
     * that. The {@code live} leaf is a copy for readers, which may have lost its role when it was given the expiry of
     * the key. So the stored leaf with the same dot is tested.
     */
    private boolean hasLost(Leaf live, Row ofElement) {
        return !ofElement.leaves().isEmpty()
                && ElementLeaves.hasLost(ofKey.leaf(live.dot()).orElse(live), ofElement);
    }

    boolean hasAllBefore(Bytes name) {
        return large != null && large.hasAllBefore(name);
    }

    long eventsSinceGap(Bytes name) {
        return large == null ? 0 : large.eventsSinceGap(name);
    }

    /** The index of a stream's consumer groups. Null if there are inline elements, which that index does not cover. */
    @Nullable
    GroupIndex groupIndex() {
        return large == null || !inline.isEmpty() ? null : large.groupIndex();
    }

    /** The sort key of the last element within a range; null if the range has none. No element row is read. */
    @Nullable
    Bytes lastOrder(Range range) {
        if (large != null && isCountedByIndex(range) && large.index().entries() == 0) {
            return null;
        }
        Iterator<LargeCollection.Found> walk = walk(range, true);
        return walk.hasNext() ? walk.next().place() : null;
    }

    private boolean isCountedByIndex(Range range) {
        return kind == Kind.STREAM && inline.isEmpty() && range.equals(StreamRecords.ENTRIES);
    }

    long count(Range range) {
        if (large != null && isCountedByIndex(range)) {
            return large.index().entries();
        }
        int near = Iterators.advance(walk(range, false), FAR);
        if (near < FAR) {
            return near;
        }
        ElementIndex index = ranked();
        return index == null
                ? Iterators.size(walk(range, false))
                : index.rankOf(range.to()) - index.rankOf(range.from()) + inlineWithin(range);
    }

    Iterator<LargeCollection.Found> walk(Range range, boolean isReverse, long skipped) {
        Range rest = range;
        long left = skipped;
        ElementIndex index = skipped - inline.size() < FAR ? null : ranked();
        if (index != null) {
            // The index finds a position without a walk, but counts only element rows. All inline elements may be among
            // the skipped ones, so the jump is shorter by their number. The loop below skips the rest.
            long jumped = skipped - inline.size();
            Bytes bound =
                    index.orderAt(isReverse ? index.rankOf(range.to()) - jumped : index.rankOf(range.from()) + jumped);
            if (bound == null || !range.contains(bound)) {
                return Collections.emptyIterator();
            }
            Range head = new Range(range.from(), bound);
            Range tail = new Range(bound, range.to());
            rest = isReverse ? head : tail;
            left -= jumped + inlineWithin(isReverse ? tail : head);
        }
        Iterator<LargeCollection.Found> found = walk(rest, isReverse);
        for (; left > 0 && found.hasNext(); left--) {
            found.next();
        }
        return found;
    }

    /** The index, by which elements are found by position; null without element rows, or if the kind has no order. */
    private @Nullable ElementIndex ranked() {
        inlineElements();
        return large != null && kind.isOrdered() ? large.index() : null;
    }

    /** The number of elements in a range, minus the number that the index counts in that range. */
    private long inlineWithin(Range range) {
        return found(Element::order, range).size()
                - hiddenOrders.stream().filter(range::contains).count();
    }

    private Iterator<LargeCollection.Found> walk(Range range, boolean isReverse) {
        if (kind.isOrdered()) {
            return walkInOrder(range, isReverse);
        }
        Iterator<LargeCollection.Found> own = found(_ -> Bytes.EMPTY, Range.ALL).iterator();
        return large == null ? own : Iterators.concat(own, large.byDigest(Bytes.EMPTY, inBoth));
    }

    private Iterator<LargeCollection.Found> walkInOrder(Range range, boolean isReverse) {
        Comparator<LargeCollection.Found> order = isReverse ? ASCENDING.reversed() : ASCENDING;
        if (large == null) {
            return merged(found(Element::order, range), Collections.emptyIterator(), order);
        } else if (span != null) {
            return span.walk(
                    large.byOrder(range, isReverse, Set.of()),
                    isReverse,
                    rows -> merged(found(Element::order, range), rows, order));
        }
        List<LargeCollection.Found> own = found(Element::order, range);
        if (range.equals(Range.ALL) && !own.isEmpty()) {
            large.index()
                    .inlineSpan(InlineSpan.of(Row.dotsOf(inline), Lists.transform(own, LargeCollection.Found::place)));
        }
        return merged(own, large.byOrder(range, isReverse, inBoth), order);
    }

    Iterator<LargeCollection.Found> scan(long fromHash) {
        Bytes from = Bytes.wrap(Longs.toByteArray(fromHash << 1));
        return merged(
                found(element -> Element.digestOf(element.name()), new Range(from, null)),
                large == null ? Collections.emptyIterator() : large.byDigest(from, inBoth),
                ASCENDING);
    }

    /** Unlike {@link Iterators#mergeSorted}, this merge reads no row ahead, which would double the cost of a pop. */
    private static Iterator<LargeCollection.Found> merged(
            List<LargeCollection.Found> inline,
            Iterator<LargeCollection.Found> inRows,
            Comparator<LargeCollection.Found> order) {
        inline.sort(order);
        PeekingIterator<LargeCollection.Found> left = Iterators.peekingIterator(inline.iterator());
        PeekingIterator<LargeCollection.Found> right = Iterators.peekingIterator(inRows);
        return new AbstractIterator<>() {
            @Override
            protected LargeCollection.@Nullable Found computeNext() {
                if (left.hasNext() && (!right.hasNext() || order.compare(left.peek(), right.peek()) <= 0)) {
                    return left.next();
                }
                return right.hasNext() ? right.next() : endOfData();
            }
        };
    }

    /** The inline elements whose sort keys, as {@code placeOf} gives them, are within a range. */
    private List<LargeCollection.Found> found(Function<Element, Bytes> placeOf, Range range) {
        List<LargeCollection.Found> found = new ArrayList<>(inline.size());
        for (List<Leaf> leaves : inlineElements().sequencedValues()) {
            Element element = ElementLeaves.element(kind, leaves);
            Bytes place = placeOf.apply(element);
            if (range.contains(place)) {
                found.add(new LargeCollection.Found(place, () -> element));
            }
        }
        return found;
    }

    private SequencedMap<Bytes, List<Leaf>> inlineElements() {
        if (named == null) {
            named = ElementLeaves.byName(kind, inline);
            if (large != null && !inline.isEmpty()) {
                joinRows(named, large);
            }
        }
        return named;
    }

    /** Looks for the rows of inline elements, unless the index remembers that they have none. */
    private void joinRows(SequencedMap<Bytes, List<Leaf>> elements, LargeCollection rows) {
        DotSet dots = Row.dotsOf(inline);
        if (rows.index().onlyInline().containsAll(dots)) {
            return;
        }
        boolean hasLosers = false;
        for (Map.Entry<Bytes, List<Leaf>> element : elements.sequencedEntrySet()) {
            Row row = rows.row(element.getKey());
            List<Leaf> inRow = rows.live(row);
            hasLosers |= element.getValue().removeIf(leaf -> hasLost(leaf, row));
            if (!element.getValue().isEmpty() && element.getValue().addAll(inRow)) {
                hiddenOrders.add(ElementLeaves.element(kind, inRow).order());
                inBoth.add(Element.digestOf(element.getKey()));
            }
        }
        elements.sequencedValues().removeIf(List::isEmpty);
        rows.index().onlyInline(inBoth.isEmpty() && !hasLosers ? dots : DotSet.EMPTY);
    }

    void close() {
        if (large != null) {
            large.close();
        }
    }
}
