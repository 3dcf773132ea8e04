package io.dotkv.storage.collection;

import com.google.common.primitives.Longs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.LeafKind;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.ShownLeaves;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Range;
import io.dotkv.kernel.collections.StreamRecords;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.replica.store.PartitionStore;
import io.dotkv.storage.replica.write.RowWriter;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The size and the order of the element rows of one collection. Each replica derives the index from its rows, and
 * changes it in the same batch as the rows, so the index needs no merging and is exact after any concurrency. The
 * <i>order</i> lists the elements of a sorted set, list or stream by their sort keys. For a hash it lists only the
 * fields that expire, by their expiry.
 *
 * <p>A clear mark that covers all elements empties the index at once. After a clear mark that spares some elements, or
 * after a damaged row, the rows are counted again, a portion at a time.
 *
 * <p>After a clear mark the index also lists the digests (the hashes of the names) of the elements, so that a walk can
 * skip the deleted rows.
 */
final class ElementIndex {

    private static final byte[] STAGED = {};

    private final ElementRows keys;
    private final Key control;
    private final Engine engine;
    private final EngineKeys places;
    private final IndexHeader header;
    private final OrderIndex order;
    private final DigestIndex digests;
    private final Overlay rows;

    /** The records of consumer groups; null unless the collection is a stream. */
    private final @Nullable GroupRecords groups;

    /**
     * An element can be stored <i>inline</i>, in the row of its key, and also have an element row. These are the dots
     * of inline elements that are known to have no element row, so that commands need not look for one.
     */
    private DotSet onlyInline = DotSet.EMPTY;

    private @Nullable InlineSpan inlineSpan;
    private @Nullable Row controlRow;

    ElementIndex(ElementRows keys, IndexHeader header, Engine engine, EngineKeys places, KnownGaps gaps) {
        this.keys = keys;
        this.control = keys.control();
        this.header = header;
        this.engine = engine;
        this.places = places;
        this.order = new OrderIndex(places.elementOrder(control), keys.kind(), header, gaps);
        this.digests = new DigestIndex(places.elementDigests(control), gaps);
        this.rows = new Overlay(gaps);
        this.groups = keys.kind() == Kind.STREAM
                ? new GroupRecords(places.streamGroups(control), header, engine, gaps)
                : null;
    }

    ElementRows keys() {
        return keys;
    }

    Key control() {
        return control;
    }

    /**
     * Reads the control row, and caches it for later commands. A row with a residual is not cached, because a batch can
     * strip the row without telling this index.
     */
    Row controlRow(CollectionPorts ports) {
        Row row = controlRow != null ? controlRow : ports.row(control);
        controlRow = row.context().isEmpty() ? row : null;
        return row;
    }

    void controlChanged() {
        controlRow = null;
    }

    Key rowKey(Bytes digest) {
        return new Key(control.bytes().concat(digest));
    }

    long size() {
        return header.size;
    }

    /** The size without the fields that have expired, whose rows stay until they are swept. */
    long sizeAt(long millis) {
        return header.expiring == 0 ? header.size : header.size - order.rankOf(engine, FieldExpiry.boundAt(millis));
    }

    /** Whether {@link #sizeAt} is 0. The cost does not depend on how many fields have expired. */
    boolean isEmptyAt(long millis) {
        if (header.size == 0 || header.size > header.expiring) {
            return header.size == 0;
        }
        Range live = new Range(FieldExpiry.boundAt(millis), null);
        try (Overlay.Walk walk = walkOrder(live, true)) {
            if (walk.hasNext()) {
                order.foundFirst(live, true, walk.peek());
            }
            return !walk.hasNext();
        }
    }

    /** Whether the collection is known to have elements, all of which have expired at a time. */
    boolean hasOnlyExpired(long millis) {
        return isCounted() && size() > 0 && isEmptyAt(millis);
    }

    /** How many records of a stream are its entries, as opposed to other records such as those of consumer groups. */
    long entries() {
        return header.entries;
    }

    /** Whether some fields have an expiry. */
    boolean hasExpiring() {
        return header.expiring > 0;
    }

    boolean isCounted() {
        return header.countedUpTo == null;
    }

    /** Whether the collection surely has no element rows, not even deleted ones. */
    boolean isVacant() {
        return isCounted() && header.rows == 0;
    }

    /** Whether the index lists the digests, and a walk over the rows could pass more deleted rows than elements. */
    boolean isSparse() {
        return hasDigests() && header.mostDeleted > header.size;
    }

    /** Whether the index lists digests, as after a clear mark. Lists need none: no command walks them by digests. */
    private boolean hasDigests() {
        return keys.kind().hasNames() && !header.cleared.isEmpty();
    }

    /**
     * Whether the writes that made the elements have arrived completely. A write has one event for each element row,
     * and then one for the row of its key. So if an actor's last element has the counter 7, the clock must have that
     * actor's event 8. The answer assumes a clock without gaps.
     */
    boolean hasWholeWrites(DotSet clock) {
        return header.highest.actors().stream()
                .allMatch(actor -> clock.contains(new Dot(actor, header.highest.highest(actor) + 1)));
    }

    DotSet cleared() {
        return header.cleared;
    }

    DotSet onlyInline() {
        return onlyInline;
    }

    void onlyInline(DotSet dots) {
        onlyInline = dots;
    }

    /** The span of the inline elements with these leaves; null if it is not known, or one of them may have a row. */
    @Nullable
    InlineSpan inlineSpanOf(List<Leaf> inline) {
        InlineSpan known = inlineSpan;
        return known != null
                        && onlyInline.containsAll(known.dots())
                        && known.dots().equals(Row.dotsOf(inline))
                ? known
                : null;
    }

    /** Keeps a span, unless element rows have had a part in it. */
    void inlineSpan(@Nullable InlineSpan span) {
        inlineSpan = span != null && onlyInline.containsAll(span.dots()) ? span : null;
    }

    /** The digest after which the sweep may still find deleted leaves; null if no row has any. */
    @Nullable
    Bytes sweptUpTo() {
        return header.sweptUpTo;
    }

    void sweptUpTo(@Nullable Bytes digest) {
        header.sweptUpTo = digest;
    }

    /** The leaves of an element row that no clear mark covers, as readers see them. */
    List<Leaf> undeleted(Row row) {
        return ShownLeaves.of(row.leaves(), header.cleared);
    }

    /**
     * The leaves of an element row that a clear mark covers, and the values that readers do not see because a newer
     * value was deleted. The latter must go too, or they would show again once the newer value is freed.
     */
    List<Leaf> deleted(Row row) {
        if (!hasDeleted(row)) {
            return List.of();
        }
        Row shown = new Row(undeleted(row), row.context());
        return row.leaves().stream()
                .filter(leaf -> ShownLeaves.isDeleted(leaf, header.cleared)
                        || !(LeafKind.of(leaf).describesOthers()
                                || shown.leaf(leaf.dot()).isPresent()))
                .toList();
    }

    /** Whether an element row has a leaf that a clear mark covers. */
    boolean hasDeleted(Row row) {
        for (Leaf leaf : row.leaves()) {
            if (ShownLeaves.isDeleted(leaf, header.cleared)) {
                return true;
            }
        }
        return false;
    }

    /**
     * The digest at which a walk that begins at {@code from} has passed about {@code deletedRows} deleted rows, whether
     * the sweep has freed them or not; null for the end. The estimate relies on digests being spread evenly.
     */
    @Nullable
    Bytes digestAfter(Bytes from, long deletedRows) {
        long start = Longs.fromByteArray(Arrays.copyOf(from.array(), Long.BYTES));
        long width = Long.divideUnsigned(-1, Math.max(1, header.mostDeleted / deletedRows));
        boolean isLast = Long.compareUnsigned(width, ~start) >= 0;
        return isLast ? null : Bytes.wrap(Longs.toByteArray(start + width));
    }

    /** @param before the element row before the change; null if that row is not known */
    void changed(Key key, @Nullable Row before, Row after) {
        if (after.leaves().isEmpty()) {
            rows.delete(places.row(key));
        } else {
            rows.put(places.row(key), STAGED);
        }
        Bytes digest = keys.digestIn(key);
        if (before == null || (!header.hasSubtotals && ElementLeaves.expiryOfRow(keys.kind(), undeleted(after)) != 0)) {
            recount();
        } else if (!before.hasLeavesOf(after)
                && (header.countedUpTo == null || digest.compareTo(header.countedUpTo) <= 0)) {
            move(digest, tally(digest, before, -1), tally(digest, after, 1));
        }
        onlyInline = DotSet.EMPTY;
    }

    /**
     * Applies clear marks that cover the dots in {@code marks}.
     *
     * @param clock the clock of the replica, which contains the dots of all leaves
     */
    void clear(DotSet marks, DotSet clock) {
        if (header.cleared.containsAll(marks)) {
            return;
        }
        DotSet cleared = header.cleared.union(marks);
        if (isCounted() && cleared.containsAll(header.highest.intersect(clock))) {
            forgetElements();
            header.mostDeleted = Math.max(header.mostDeleted, header.rows);
            header.sweptUpTo = header.rows == 0 ? null : Bytes.EMPTY;
        } else {
            recount();
        }
        header.cleared = cleared;
    }

    /** Undoes clear marks. The argument has the dots that the remaining marks cover. */
    void unclear(DotSet marks) {
        recount();
        header.cleared = marks;
    }

    void recount() {
        forgetElements();
        header.rows = 0;
        header.countedUpTo = Bytes.EMPTY;
        header.sweptUpTo = null;
    }

    private void forgetElements() {
        boolean mayHaveOrder = keys.kind().isOrdered() || keys.kind() == Kind.HASH;
        long ordered = keys.kind().isOrdered() ? header.size : header.expiring;
        if (ordered > 0 || (mayHaveOrder && !isCounted())) {
            order.wipe();
            if (groups != null) {
                groups.wipe();
            }
        }
        if ((hasDigests() && header.size > 0) || !isCounted()) {
            digests.wipe();
        }
        header.size = 0;
        header.entries = 0;
        header.expiring = 0;
        header.groupsUpTo = null;
        header.hasSubtotals = true;
        header.highest = DotSet.EMPTY;
    }

    /** Counts up to {@code limit} further rows, and returns how many. A damaged row is counted when it is mended. */
    int count(RowWriter writer, int limit, Consumer<Key> onDamage) {
        // The engine may have lost a row that is still cached. A change of that row would subtract an element that was
        // never counted, so the cache is cleared.
        writer.hotRows().clear();
        int counted = 0;
        try (Overlay.Walk walk = walkRows(Range.above(Objects.requireNonNull(header.countedUpTo)))) {
            for (; counted < limit && walk.hasNext(); counted++) {
                Overlay.Entry entry = walk.next();
                Bytes digest = keys.digestIn(keyOf(entry));
                header.countedUpTo = digest;
                try {
                    move(digest, null, tally(digest, rowOf(entry, writer), 1));
                } catch (DamagedRowException e) {
                    onDamage.accept(e.key());
                }
            }
            header.countedUpTo = walk.hasNext() ? header.countedUpTo : null;
        }
        return counted;
    }

    /** Moves an element from one position in the order to another. Null means that the element is not in the order. */
    private void move(Bytes digest, @Nullable Bytes from, @Nullable Bytes to) {
        if (from != null && !Objects.equals(from, to)) {
            order.remove(from);
        }
        if (to != null && !Objects.equals(from, to)) {
            order.add(to, digest);
        }
    }

    /**
     * Adds a row to the counts if {@code sign} is 1, or subtracts it if {@code sign} is -1. Returns the row's position
     * in the order, if it has one.
     */
    private @Nullable Bytes tally(Bytes digest, Row row, int sign) {
        List<Leaf> leaves = undeleted(row);
        header.rows += row.leaves().isEmpty() ? 0 : sign;
        header.size += leaves.isEmpty() ? 0 : sign;
        header.mostDeleted = Math.max(header.mostDeleted, header.rows - header.size);
        if (hasDigests() && !leaves.isEmpty()) {
            if (sign > 0) {
                digests.add(digest);
            } else {
                digests.remove(digest);
            }
        }
        Bytes place = leaves.isEmpty() ? null : orderOf(digest, leaves);
        if (place != null) {
            header.expiring += keys.kind() == Kind.HASH ? sign : 0;
            header.entries += keys.kind() == Kind.STREAM && StreamRecords.ENTRIES.contains(place) ? sign : 0;

            if (groups != null && groups.follows(place)) {
                groups.tally(ElementLeaves.element(Kind.STREAM, leaves), digest, sign);
            }
        }
        if (sign > 0) {
            for (Leaf leaf : leaves) {
                header.highest = header.highest.union(
                        DotSet.upTo(leaf.dot().actor(), leaf.dot().counter()));
            }
            boolean isPassed = header.sweptUpTo == null || digest.compareTo(header.sweptUpTo) <= 0;
            header.sweptUpTo = isPassed && hasDeleted(row) ? Bytes.EMPTY : header.sweptUpTo;
        }
        return place;
    }

    /** The position in the order of the element with these leaves; null if the order does not list the element. */
    private @Nullable Bytes orderOf(Bytes digest, List<Leaf> leaves) {
        if (keys.kind().isOrdered()) {
            return ElementLeaves.element(keys.kind(), leaves).order();
        }
        long millis = header.hasSubtotals ? ElementLeaves.expiryOfRow(keys.kind(), leaves) : 0;
        return millis == 0 ? null : FieldExpiry.orderOf(millis, digest);
    }

    /** The element rows from a digest on. The walk may include rows without leaves. */
    Overlay.Walk walkRows(Bytes from) {
        return walkRows(from, null);
    }

    /** The element rows from one digest to before another, or to the end if the second digest is null. */
    Overlay.Walk walkRows(Bytes from, @Nullable Bytes to) {
        Bytes prefix = control.bytes();
        byte[] start = places.row(prefix.concat(from.isEmpty() ? Range.above(from) : from));
        return rows.walk(
                engine, start, places.row(to == null ? OrderIndex.successor(prefix) : prefix.concat(to)), false);
    }

    static Key keyOf(Overlay.Entry row) {
        return EngineKeys.keyOf(row.key().array());
    }

    static Row rowOf(Overlay.Entry row, RowWriter writer) throws DamagedRowException {
        return row.isStaged()
                ? writer.row(keyOf(row))
                : PartitionStore.decode(keyOf(row), row.value().array());
    }

    Overlay.Walk walkDigests(Bytes from) {
        return digests.walk(engine, from);
    }

    Bytes listedIn(Overlay.Entry entry) {
        return digests.digestOf(entry);
    }

    OrderIndex order() {
        return order;
    }

    @Nullable
    GroupRecords groups() {
        return groups;
    }

    Overlay.Walk walkOrder(Range range, boolean isReverse) {
        return order.walk(engine, range, isReverse);
    }

    /** How many elements with rows come before a position in the order; all of them for null. */
    long rankOf(@Nullable Bytes bound) {
        return bound == null ? header.size : order.rankOf(engine, bound);
    }

    @Nullable
    Bytes orderAt(long rank) {
        return order.orderAt(engine, rank);
    }

    void addTo(Engine.Batch batch) {
        order.addTo(batch);
        digests.addTo(batch);
        if (groups != null) {
            groups.addTo(batch);
        }
        if (isVacant()) {
            batch.delete(places.elementIndex(control));
        } else {
            batch.put(places.elementIndex(control), header.encode(keys.kind()));
        }
    }

    void written() {
        order.written();
        digests.written();
        rows.written();
        if (groups != null) {
            groups.written();
        }
    }
}
