package io.dotkv.storage.collection;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.KeyExpiry;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.types.Cancels;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.kernel.types.PageLeaves;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.replica.store.ExpiryIndex;
import io.dotkv.storage.replica.write.RowWriter;
import io.dotkv.storage.replica.write.Staging;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The indexes of the large collections of one replica. It sees every change of a row, from whatever source. */
public final class ElementIndexes implements Staging.Listener {

    private static final int CACHED = 4;

    private final RowWriter rows;
    private final Engine engine;
    private final EngineKeys places;
    private final KnownGaps gaps = new KnownGaps();

    /** Those of the present batch, and a few that were used last. */
    private final LinkedHashMap<ElementRows, ElementIndex> open = new LinkedHashMap<>(8, 0.75f, true);

    private final LinkedHashSet<ElementIndex> changed = new LinkedHashSet<>();

    /** Those that may have elements without a head, or a head without elements. */
    private final Set<ElementIndex> doubted = new HashSet<>();

    /** Those that the sweep has to look at. */
    private final Set<ElementIndex> due = new HashSet<>();

    /** By row, the shares that a clear mark has deleted and that a later version has replaced in the present batch. */
    private final SequencedMap<Key, List<Leaf>> continued = new LinkedHashMap<>();

    private Runnable onStep = () -> {};
    private Runnable onUse = () -> {};

    public ElementIndexes(RowWriter rows, Engine engine, EngineKeys places) {
        this.rows = rows;
        this.engine = engine;
        this.places = places;
    }

    /** Sets how much memory it may use to walk around removed elements. {@link EntriesAhead} get as much again. */
    public void limitGaps(long bytes) {
        gaps.limit(bytes);
    }

    /** Sets who is told when an index is used. The next batch then has to call {@link #addTo} and {@link #written}. */
    public void onUse(Runnable listener) {
        onUse = listener;
    }

    void onStep(Runnable listener) {
        onStep = listener;
    }

    /** An element row was read or staged. The shard may now work on other replicas. */
    void step() {
        onStep.run();
    }

    public boolean hasGaps() {
        return !gaps.isEmpty();
    }

    /** The index of a collection. It stays valid until {@link #trim}. */
    ElementIndex of(ElementRows collection) {
        onUse.run();
        ElementIndex index = open.get(collection);
        if (index == null) {
            index = load(collection);
            open.put(collection, index);
        }
        return index;
    }

    private ElementIndex load(ElementRows collection) {
        IndexHeader header = new IndexHeader();
        try {
            byte[] stored = engine.get(places.elementIndex(collection.control()));
            if (stored != null) {
                return new ElementIndex(collection, IndexHeader.decode(stored), engine, places, gaps);
            }
        } catch (MalformedException | DamagedDataException e) {
            header.countedUpTo = Bytes.EMPTY;
        }
        try {
            header.cleared = LargeCollections.cleared(rows.row(collection.control()));
        } catch (DamagedRowException e) {
            // No command runs until the row is mended, and that brings its marks here.
        }
        ElementIndex index = new ElementIndex(collection, header, engine, places, gaps);
        if (!index.isCounted()) {
            index.recount();
            changed.add(index);
        }
        return index;
    }

    /** Whether a hash has element rows, and all their fields have expired at a time. Nobody may hold an index. */
    public boolean hasOnlyExpired(ElementRows hash, long millis) {
        trim();
        return of(hash).hasOnlyExpired(millis);
    }

    /** The index has changed by itself. */
    void touched(ElementIndex index) {
        onUse.run();
        changed.add(index);
    }

    @Override
    public void changed(Key key, @Nullable Row before, Row after) {
        ElementRows collection = ElementRows.of(key);
        if (collection == null) {
            headsChanged(key, before, after);
            return;
        }
        ElementIndex index = of(collection);
        boolean wasEmpty = index.size() == 0;
        boolean wasIdle = index.isCounted() && index.sweptUpTo() == null;
        if (collection.isControl(key)) {
            index.controlChanged();
            DotSet marks = LargeCollections.cleared(after);
            index.clear(marks, rows.clock());
            mark(due, index, !marks.isEmpty());
        } else {
            index.changed(key, before, after);
            if (before != null && index.hasDeleted(before)) {
                noteContinued(key, index.deleted(before), index.undeleted(after));
                if (!index.hasDeleted(after)) {
                    rows.log().swept();
                }
            }
        }
        changed.add(index);
        mark(doubted, index, wasEmpty != (index.size() == 0));
        mark(due, index, (wasIdle || before == null) && (!index.isCounted() || index.sweptUpTo() != null));
        step();
    }

    /** A row is about to get an earlier state back. That of a control row can lack a clear mark. */
    public void restoring(Key key, Row earlier) {
        ElementRows collection = ElementRows.of(key);
        if (collection != null && collection.isControl(key)) {
            ElementIndex index = of(collection);
            DotSet marks = LargeCollections.cleared(earlier);
            if (!marks.containsAll(index.cleared())) {
                index.unclear(marks);
                mark(due, index, true);
            }
        }
    }

    private void noteContinued(Key key, List<Leaf> deleted, List<Leaf> present) {
        for (Leaf share : deleted) {
            if (present.stream().anyMatch(later -> Cancels.continues(later, share)) && Cancels.isShare(share)) {
                continued.computeIfAbsent(key, _ -> new ArrayList<>()).add(share);
            }
        }
    }

    /** Removes and returns one row of those, with its shares; null if there is none. */
    Map.@Nullable Entry<Key, List<Leaf>> takeContinued() {
        return continued.pollFirstEntry();
    }

    private void headsChanged(Key key, @Nullable Row before, Row after) {
        Set<Kind> present = LargeCollections.kindsWithHeads(after);
        Set<Kind> former = before == null ? Set.of() : LargeCollections.kindsWithHeads(before);
        if ((present.isEmpty() && former.isEmpty()) || !ElementRows.mayOwn(key)) {
            return;
        }
        for (Kind kind : ElementRows.kinds()) {
            boolean has = present.contains(kind);
            if (has || former.contains(kind)) {
                ElementIndex index = of(new ElementRows(key, kind));
                mark(doubted, index, has == (index.size() == 0));
                mark(due, index, has && !KeyExpiry.isUniform(after.leaves()));
                mark(due, index, has && kind == Kind.STRING && !PageLeaves.needRows(after.leaves()));
            }
        }
    }

    private void mark(Set<ElementIndex> among, ElementIndex index, boolean isMeant) {
        if (isMeant) {
            among.add(index);
            changed.add(index);
        }
    }

    public boolean isChanged() {
        return !changed.isEmpty();
    }

    public void addTo(Engine.Batch batch, ExpiryIndex marks) {
        for (ElementIndex index : changed) {
            index.addTo(batch);
            if (due.contains(index) || (doubted.contains(index) && !agreesWithHead(index))) {
                marks.move(index.control(), 0, CollectionSweep.AT_ONCE);
            }
        }
    }

    private boolean agreesWithHead(ElementIndex index) {
        try {
            Row row = rows.row(index.keys().owner());
            return LargeCollections.heads(row, index.keys().kind()).isEmpty() == (index.size() == 0);
        } catch (DamagedRowException e) {
            return false;
        }
    }

    /** The last batch is written. */
    public void written() {
        continued.clear();
        if (isChanged()) {
            changed.forEach(ElementIndex::written);
            changed.clear();
            doubted.clear();
            due.clear();
        }
        trim();
    }

    /** Forgets indexes that have no changes. Nobody may hold one. */
    void trim() {
        trim(CACHED, index -> !index.order().hasRanks());
        trim(2 * CACHED, _ -> true);
    }

    private void trim(int kept, Predicate<ElementIndex> mayGo) {
        if (open.size() > kept + changed.size()) {
            Iterator<ElementIndex> oldestFirst = open.sequencedValues().iterator();
            while (open.size() > kept + changed.size() && oldestFirst.hasNext()) {
                ElementIndex index = oldestFirst.next();
                if (!changed.contains(index) && mayGo.test(index)) {
                    oldestFirst.remove();
                }
            }
        }
    }
}
