package io.dotkv.storage.replica.pull;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.EndMarks;
import io.dotkv.kernel.ExpiryRole;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Marks;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.kernel.types.LiveElements;
import io.dotkv.kernel.types.PageLeaves;
import io.dotkv.kernel.types.StringAssembly;
import io.dotkv.storage.api.RowPage.KeyedRow;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.PageRows;
import io.dotkv.storage.replica.store.PartitionStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the rows of a snapshot into those of a backup. One thread at a time.
 *
 * <p>A restore decides for a key as a whole, and reads a backup in the order of keys. So the row of a key with large
 * collections is moved to {@link ElementRows#prefixOf}, directly before its elements. Control rows and dead elements
 * are left out: their dots mean nothing in another cluster. The heads have no clock, and carry the deadlines.
 *
 * <p>A string in pages is saved as a plain value if it can be one, so that every release takes and restores the backup.
 */
public final class BackupRows {

    private final View view;
    private final PartitionStore store;
    private final long wallMillis;
    private final DotSet clock;
    private final int maxValueBytes;

    /** Of the last element row or control row. */
    private @Nullable ElementRows collection;

    /** Null if the key has no head of that collection. */
    private @Nullable LiveElements live;

    public BackupRows(View view, PartitionStore store, long wallMillis, DotSet clock, int maxValueBytes) {
        this.view = view;
        this.clock = clock;
        this.maxValueBytes = maxValueBytes;
        this.store = store;
        this.wallMillis = wallMillis;
    }

    /** What stands in the backup in place of the next stored row. */
    public List<KeyedRow> of(Key key, Row row) throws DamagedRowException {
        ElementRows rows = ElementRows.of(key);
        if (rows == null) {
            Row whole = withWholeStrings(key, withoutEndMarks(row));
            return inPlace(key, LargeCollections.hasHead(whole) ? saved(key, whole) : whole);
        }
        List<KeyedRow> saved = new ArrayList<>(1);
        if (!rows.equals(collection)) {
            Row stored = withoutEndMarks(store.row(view, rows.owner()));
            Row owner = saved(rows.owner(), withWholeStrings(rows.owner(), stored));
            if (LargeCollections.hasHead(owner)
                    && (collection == null || !collection.owner().equals(rows.owner()))) {
                saved.add(new KeyedRow(new Key(ElementRows.prefixOf(rows.owner())), owner));
            }
            collection = rows;
            live = LargeCollections.heads(owner, rows.kind()).isEmpty() ? null : liveOf(rows);
        }
        Row element = live == null || rows.isControl(key) ? Row.EMPTY : live.in(row);
        if (!element.leaves().isEmpty()) {
            saved.add(new KeyedRow(key, withMarks(element.leaves(), row)));
        }
        return saved;
    }

    /** A backup has the expiries alone, which every release can read. */
    private static Row withoutEndMarks(Row row) {
        return EndMarks.in(row, 0).areNone()
                ? row
                : new Row(
                        row.leaves().stream().filter(leaf -> !Marks.isEnd(leaf)).toList(), row.context());
    }

    /** The headers and pages that it leaves out become marks, whose dots tell an incremental backup of a change. */
    private Row withWholeStrings(Key key, Row row) throws DamagedRowException {
        if (row.leaves().stream().noneMatch(leaf -> PageLeaves.isHeader(leaf) || PageLeaves.isHead(leaf))) {
            return row;
        }
        List<Leaf> live = row.liveAt(wallMillis).leaves();
        StringAssembly strings = new StringAssembly(live);
        if (strings.longestBytes() > maxValueBytes || strings.lacksPages(clock)) {
            return row;
        }
        SortedMap<Dot, Leaf> leaves = new TreeMap<>();
        Consumer<Leaf> mark = leaf -> leaves.put(leaf.dot(), Marks.removalOf(leaf, leaf.dot(), wallMillis));
        live.stream().filter(PageLeaves::isHeader).forEach(mark);
        new PageRows(store, view, wallMillis).forEachPage(key, page -> {
            strings.add(page);
            page.forEach(mark);
        });
        Stream.concat(row.leaves().stream().filter(Marks::isMark), strings.leaves().stream())
                .filter(leaf -> !PageLeaves.isHead(leaf))
                .forEach(leaf -> leaves.put(leaf.dot(), leaf.as(ExpiryRole.OWN)));
        return new Row(List.copyOf(leaves.values()), row.context());
    }

    private static List<KeyedRow> inPlace(Key key, Row owner) {
        return LargeCollections.hasHead(owner) ? List.of() : List.of(new KeyedRow(key, owner));
    }

    /**
     * The row of a key with the heads of only those collections that have rows and have not expired. It lacks the
     * values that element rows have superseded, since a backup leaves out the rows of removed elements.
     */
    private Row saved(Key key, Row owner) throws DamagedRowException {
        List<Leaf> leaves = new ArrayList<>();
        Set<Kind> large = LargeCollections.kindsWithHeads(owner);
        for (Leaf leaf : owner.shown().leaves()) {
            Kind kind = LargeCollections.headOf(leaf);
            if (kind == null && !hasLost(key, owner.leaf(leaf.dot()).orElse(leaf), large)) {
                leaves.add(leaf);
            } else if (kind != null && !leaf.isExpiredAt(wallMillis) && hasRows(new ElementRows(key, kind))) {
                LiveElements elements = liveOf(new ElementRows(key, kind));
                long millis = elements.deadlineMillis() == 0 ? leaf.expiresMillis() : elements.deadlineMillis();
                if (!elements.isPastDeadline()) {
                    leaves.add(LargeCollections.withoutClock(leaf.expiring(millis, null)));
                }
            }
        }
        return withMarks(leaves, owner);
    }

    private boolean hasLost(Key key, Leaf stored, Set<Kind> large) throws DamagedRowException {
        Kind kind = ElementLeaves.kindOf(stored);
        return kind != null
                && kind != Kind.STRING
                && large.contains(kind)
                && ElementLeaves.hasLost(
                        stored, store.row(view, new ElementRows(key, kind).element(ElementLeaves.nameOf(stored))));
    }

    /** The marks have had their effect. Their dots tell an incremental backup that the row has changed. */
    private static Row withMarks(List<Leaf> shown, Row stored) {
        return new Row(
                Stream.concat(
                                shown.stream().map(leaf -> leaf.as(ExpiryRole.OWN)),
                                stored.leaves().stream().filter(Marks::isMark))
                        .sorted(Comparator.comparing(Leaf::dot))
                        .toList(),
                stored.context());
    }

    private boolean hasRows(ElementRows rows) {
        try (Cursor any = store.rows(view, Bytes.EMPTY, rows.control().bytes())) {
            return any.next();
        }
    }

    private LiveElements liveOf(ElementRows rows) throws DamagedRowException {
        return LiveElements.of(store.row(view, rows.control()), wallMillis);
    }
}
