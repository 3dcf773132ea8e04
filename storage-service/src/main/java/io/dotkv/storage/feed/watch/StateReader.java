package io.dotkv.storage.feed.watch;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.types.Content;
import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.kernel.types.LiveElements;
import io.dotkv.kernel.types.PageLeaves;
import io.dotkv.kernel.types.StringAssembly;
import io.dotkv.storage.api.ScanRange;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.feed.FeedPage;
import io.dotkv.storage.api.feed.FeedPosition;
import io.dotkv.storage.api.feed.KeyChange;
import io.dotkv.storage.feed.history.FeedBudget;
import io.dotkv.storage.replica.PullAnswer;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.replica.store.PageRows;
import io.dotkv.storage.replica.store.PartitionStore;
import io.dotkv.storage.replica.store.RowFinder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of the state stream. The consumer is a passive replica: it gets the rows of the events that it lacks,
 * or all rows if the log does not have these events any more. Rows are read after the clock, so they are never older.
 */
final class StateReader {

    /** So many events of the log are searched for a change of a key, before it is taken to have one. */
    private static final int LOOK_AHEAD = 8 * FeedBudget.RECORDS;

    private final Replica replica;
    private final View view;
    private final PartitionStore store;
    private final FeedFilter filter;
    private final FeedBudget budget;
    private final long wallMillis;
    private final Map<Key, KeyChange> changes = new LinkedHashMap<>();
    private final Map<ElementRows, LiveElements> live = new LinkedHashMap<>();

    /** The large collections of the keys of removed elements, as the consumer knows them. */
    private final Map<Key, List<DataType>> large = new LinkedHashMap<>();

    private DotSet seen = DotSet.EMPTY;

    StateReader(Replica replica, View view, FeedFilter filter, FeedBudget budget, long wallMillis) {
        this.replica = replica;
        this.view = view;
        this.store = new PartitionStore(replica.partition());
        this.filter = filter;
        this.budget = budget;
        this.wallMillis = wallMillis;
    }

    /** Called once. */
    FeedPage read(FeedPosition from) throws DamagedRowException {
        replica.maintenance().watched();
        DotSet clock = replica.reading().clock();
        if (from.snapshotAfter().equals(FeedPosition.BEGINNING.snapshotAfter())) {
            return page(false, clock, DotSet.EMPTY, snapshot(Bytes.EMPTY));
        }
        // This replica can show older states than the one before. What it lacks is delivered again when it has it.
        seen = replica.maintenance().withFloors(from).intersect(clock);
        DotSet missing = clock.minus(seen);
        DotSet next = PullAnswer.firstOf(missing, FeedBudget.RECORDS);
        Map<Dot, Key> logged = new LinkedHashMap<>();
        if (missing.hasFloors() || store.logRecords(view, next, (dot, key) -> logged.put(dot, key)) < next.size()) {
            return page(true, clock, DotSet.EMPTY, snapshot(Bytes.EMPTY));
        }
        List<Dot> delivered = new ArrayList<>();
        for (Map.Entry<Dot, Key> event : logged.entrySet()) {
            if (!budget.isSpent()) {
                add(changedBy(event.getValue()), Optional.of(event.getKey()));
                delivered.add(event.getKey());
            }
        }
        return page(
                false,
                seen.union(DotSet.of(delivered)),
                from.seen().union(from.shown()),
                from.snapshotAfter().isPresent() ? snapshot(from.snapshotAfter().get()) : Optional.empty());
    }

    /**
     * Adds the rows behind a key, at least one: those of the keys, then those of their elements. Returns the last of
     * them if there can be more.
     */
    private Optional<Bytes> snapshot(Bytes after) throws DamagedRowException {
        if (after.startsWith(ElementRows.PREFIX)) {
            return elements(after);
        }
        try (RowFinder rows = new RowFinder(view, replica.partition(), after, filter.prefix(), ScanRange.ALL)) {
            for (Key key = rows.next(); key != null; key = rows.next()) {
                add(key, Optional.empty());
                if (filter.isExact()) {
                    break;
                } else if (budget.isSpent()) {
                    return Optional.of(key.bytes());
                }
            }
        }
        return elements(Bytes.EMPTY);
    }

    /** Element rows are ordered by the length of their keys first, so a prefix costs a seek for each length. */
    private Optional<Bytes> elements(Bytes after) throws DamagedRowException {
        if (!filter.hasElements()) {
            return Optional.empty();
        }
        Bytes prefix = filter.prefix();
        try (Cursor rows = store.rows(
                view, after, filter.isExact() ? ElementRows.prefixOf(new Key(prefix)) : ElementRows.PREFIX)) {
            boolean found = rows.next();
            while (found) {
                Key key = EngineKeys.keyOf(rows.key());
                Key owner = ElementRows.ownerOf(key);
                if (owner != null && !filter.matches(owner)) {
                    int bytes = owner.bytes().length() + (owner.bytes().compareTo(prefix) < 0 ? 0 : 1);
                    found = rows.seek(store.keys().row(ElementRows.prefixOf(Math.max(bytes, prefix.length()), prefix)));
                    continue;
                }
                add(key, Optional.empty());
                if (owner != null && budget.isSpent()) {
                    return Optional.of(key.bytes());
                }
                found = rows.next();
            }
        }
        return Optional.empty();
    }

    /** A pull can bring a page after its header. A string whose header was delivered is then delivered again. */
    private Key changedBy(Key row) throws DamagedRowException {
        ElementRows pages = ElementRows.of(row);
        if (pages == null
                || pages.kind() != Kind.STRING
                || !filter.matches(pages.owner())
                || changes.containsKey(pages.owner())) {
            return row;
        }
        boolean isLate = rowOf(pages.owner()).leaves().stream()
                        .anyMatch(leaf -> PageLeaves.needsRows(leaf) && seen.contains(leaf.dot()))
                && (pages.isControl(row)
                        || !liveOf(pages).in(rowOf(row)).leaves().isEmpty());
        return isLate ? pages.owner() : row;
    }

    private void add(Key key, Optional<Dot> event) throws DamagedRowException {
        if (!filter.matches(key) || changes.containsKey(key)) {
            budget.spend(0);
            return;
        }
        ElementRows collection = ElementRows.of(key);
        Row row = rowOf(key);
        if (collection != null) {
            row = liveOf(collection).in(row);
        }
        if (collection != null && row.leaves().isEmpty() && (event.isEmpty() || isGone(collection, event))) {
            budget.spend(0);
        } else {
            put(key, row, event);
        }
    }

    private void put(Key key, Row stored, Optional<Dot> event) throws DamagedRowException {
        Row row = PageLeaves.needRows(stored.leaves()) ? withWholeStrings(key, stored) : stored;
        if (row == null) {
            budget.spend(0);
            return;
        }
        KeyChange change = new KeyChange(key, row, event, 0, false);
        changes.put(key, change);
        if (filter.hasElements()) {
            large.put(key, Content.largeIn(row.leaves()));
        }
        budget.spend(change.sizeBytes());
    }

    /**
     * The row with plain values for its strings in pages, unless one is beyond the limit of a value. Null if the pages
     * were just deleted or are still on their way: those events follow.
     */
    private @Nullable Row withWholeStrings(Key key, Row row) throws DamagedRowException {
        StringAssembly strings = new StringAssembly(row.liveAt(wallMillis).leaves());
        if (strings.longestBytes() > replica.settings().keyLimits().valueBytes()) {
            return row;
        } else if (strings.lacksPages(replica.reading().clock())) {
            return null;
        }
        PageRows pages = new PageRows(store, view, wallMillis);
        pages.forEachPage(key, strings::add);
        return strings.isOutdatedBy(pages.liveOf(key)) ? null : new Row(strings.leaves(), row.context());
    }

    private Row rowOf(Key key) throws DamagedRowException {
        return Objects.requireNonNull(replica.read(key, false));
    }

    private LiveElements liveOf(ElementRows collection) throws DamagedRowException {
        LiveElements known = live.get(collection);
        if (known == null) {
            known = LiveElements.of(rowOf(collection.control()), wallMillis);
            live.put(collection, known);
        }
        return known;
    }

    /**
     * Whether the consumer learns from the key that a collection has no element rows, so that the sweep of those is no
     * news. If it may not have that state of the key yet, it gets it now: a later one can have the collection again.
     */
    private boolean isGone(ElementRows collection, Optional<Dot> event) throws DamagedRowException {
        Key key = collection.owner();
        List<DataType> known = large.get(key);
        if (known == null) {
            Row owner = rowOf(key);
            DotSet unseen = owner.context().intersect(replica.reading().clock()).minus(seen);
            if (unseen.hasFloors() || unseen.size() > LOOK_AHEAD || !store.areOfOtherKeys(view, unseen, key)) {
                put(key, owner, event);
            }
            known = Content.largeIn(owner.leaves());
            large.put(key, known);
        }
        return !known.contains(ElementLeaves.typeOf(collection.kind()));
    }

    private FeedPage page(boolean isResync, DotSet upTo, DotSet shownBefore, Optional<Bytes> snapshotAfter) {
        DotSet shown = shownBefore.minus(shownBefore.wholeBoots());
        for (KeyChange change : changes.values()) {
            DotSet context = change.row().context();
            shown = shown.union(context.minus(context.wholeBoots()));
        }
        return new FeedPage(
                replica.partition(),
                isResync,
                List.copyOf(changes.values()),
                new FeedPosition(upTo, shown.minus(upTo), snapshotAfter, 0));
    }
}
