package io.dotkv.storage.replica.write;

import io.dotkv.kernel.AttemptFacts;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.types.Cancels;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.replica.store.ExpiryIndex;
import io.dotkv.storage.replica.store.LogRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The next batch of a replica: the old and new state of its rows, and new events. One thread. */
public final class Staging {
    private final RecentWrites memory;
    private final SiblingCount siblings;
    private final HotRows hot;
    private final List<Event> events = new ArrayList<>();
    private final List<Event> named = new ArrayList<>();
    private final List<Key> restated = new ArrayList<>();
    private final ChangedKeys changedKeys = new ChangedKeys();
    private final EmptyDatabases emptyDatabases = new EmptyDatabases();
    private final PopIndex pops = new PopIndex();
    private final RowSummaries summaries = new RowSummaries();
    private final WatchStamps stamps = new WatchStamps();
    private final RollbackLog rollbackLog = new RollbackLog();

    /** Each batch has a map of its own, since readers may still look into that of the last. */
    private Map<Key, RowChange> changes = Map.of();

    private boolean hasGroups;
    private boolean hasResiduals;
    private long newBytes;
    private @Nullable DotSet residualDots;

    private Listener listener = (_, _, _) -> {};
    private Preview preview = (_, _, _, _) -> {};

    /** Sees each change of a row when it is staged. */
    public interface Listener {

        /** @param before null if it was not read */
        void changed(Key key, @Nullable Row before, Row after);
    }

    /** Sees each change of a readable row just before it is staged. */
    public interface Preview {

        /**
         * @param before null if it was not read
         * @param summary of a row that was not read, if it is known
         */
        void changing(Key key, @Nullable Row before, @Nullable RowSummary summary, Row after);
    }

    /** An event, the key it was for, the name by which it was asked for, and the facts of an attempt that it begins. */
    private record Event(
            Dot dot,
            Key key,
            @Nullable WriteId name,
            @Nullable AttemptFacts facts) {}

    /**
     * @param memory is told which rows will have a residual context
     * @param siblings is told of rows with several values
     * @param hot is told of the rows that go to the engine
     */
    Staging(RecentWrites memory, SiblingCount siblings, HotRows hot) {
        this.hot = hot;
        this.memory = memory;
        this.siblings = siblings;
    }

    public void listen(Listener other) {
        listener = other;
    }

    public void preview(Preview other) {
        preview = other;
    }

    public boolean isEmpty() {
        return changes.isEmpty()
                && events.isEmpty()
                && named.isEmpty()
                && restated.isEmpty()
                && !rollbackLog.hasChanges();
    }

    /** The row that a key will have, or null when it is not changed. */
    @Nullable
    Row row(Key key) {
        RowChange change = changes.get(key);
        return change == null ? null : change.after();
    }

    boolean changes(Key key) {
        return changes.containsKey(key);
    }

    /** The keys whose rows change. */
    public Set<Key> keys() {
        return changes.keySet();
    }

    /** Of the batches so far. Any thread. */
    public ChangedKeys changedKeys() {
        return changedKeys;
    }

    /** Any thread. */
    public EmptyDatabases emptyDatabases() {
        return emptyDatabases;
    }

    public PopIndex pops() {
        return pops;
    }

    /** Of the rows that the batches so far have written. */
    public RowSummaries summaries() {
        return summaries;
    }

    /** Each event of a key ends its stamp. */
    public WatchStamps stamps() {
        return stamps;
    }

    /** It sees each event and each change of a row. */
    public RollbackLog rollbackLog() {
        return rollbackLog;
    }

    public int eventCount() {
        return events.size();
    }

    public void forEachEvent(BiConsumer<Key, Dot> action) {
        events.forEach(event -> action.accept(event.key, event.dot));
    }

    void event(Dot dot, Key key, @Nullable WriteId name, @Nullable AttemptFacts facts) {
        events.add(new Event(dot, key, name, facts));
        stamps.written(key);
        rollbackLog.event(dot, key);
    }

    void forget(DotSet gone) {
        events.removeIf(event -> gone.contains(event.dot));
    }

    /** The name of an event that has a record without one. */
    void name(Dot dot, Key key, WriteId name, @Nullable AttemptFacts facts) {
        named.add(new Event(dot, key, name, facts));
    }

    /** Marks a row, durably with this batch, that is to be written again as an event. */
    void restate(Key key) {
        restated.add(key);
    }

    /** Changes a row that is at present so, in the engine or here. */
    public void change(Key key, Row present, Row after) {
        rollbackLog.changing(key, present, after);
        RowChange earlier = changes.get(key);
        if (earlier != null || !after.equals(present)) {
            preview.changing(key, present, null, after);
            boolean hadResidual = !present.context().isEmpty();
            put(
                    key,
                    earlier != null ? earlier.to(after) : new RowChange(present, null, hadResidual, after),
                    hadResidual,
                    valuesOf(present));
            listener.changed(key, present, after);
        }
    }

    /**
     * Replaces a row that is not changed yet, was not read, and has no residual context.
     *
     * @param old its summary, if that is known
     */
    void overwrite(Key key, @Nullable RowSummary old, Row after) {
        Row before = old != null && old.dot() == null ? Row.EMPTY : null;
        rollbackLog.changing(key, null, after);
        preview.changing(key, before, old, after);
        put(key, new RowChange(before, old, false, after), false, 0);
        listener.changed(key, before, after);
    }

    /** Replaces a row that is not changed yet and cannot be read, but may be marked for a residual context. */
    void replaceDamaged(Key key, boolean isMarked, Row after) {
        rollbackLog.changing(key, null, after);
        put(key, new RowChange(null, null, isMarked, after), isMarked, 0);
        listener.changed(key, null, after);
    }

    private void put(Key key, RowChange change, boolean had, int valuesBefore) {
        if (changes.isEmpty()) {
            residualDots = memory.areNoResiduals() ? DotSet.EMPTY : residualDots;
            changes = LinkedHashMap.newLinkedHashMap(2);
        }
        changes.put(key, change);
        hasGroups |= KeySpace.isGroup(key);
        newBytes += Leaf.sizeBytes(change.after().leaves())
                + (change.before() == null ? 0 : Leaf.sizeBytes(change.before().leaves()));
        if (!key.isInternal()) {
            siblings.changed(valuesBefore, valuesOf(change.after()));
        } else {
            pops.changed(key, !change.after().leaves().isEmpty());
        }
        boolean has = !change.after().context().isEmpty();
        hasResiduals |= has;
        if (has && !had) {
            memory.residualCame(key);
        } else if (had && !has) {
            memory.residualWent(key);
        }
    }

    long newBytes() {
        return newBytes;
    }

    /** The bytes of the rows that were staged since this was last asked, as they were and as they will be. */
    public long takeNewBytes() {
        long bytes = newBytes;
        newBytes = 0;
        return bytes;
    }

    /** How many plain values a row shows, equal ones counted once, or 1 for a single leaf of whatever kind. */
    private static int valuesOf(Row row) {
        if (row.leaves().size() < 2) {
            return row.leaves().size();
        }
        Set<Bytes> values = new LinkedHashSet<>();
        for (Leaf leaf : row.leaves()) {
            if (leaf.path().isEmpty()) {
                values.add(leaf.payload());
            }
        }
        return values.size();
    }

    /** What becomes of the rows. Not changed any more after {@link #addTo}. */
    public Map<Key, RowChange> changes() {
        return changes;
    }

    /**
     * Strips the rows by the clock at the end of the batch. A write often overtakes one that its sender had seen, which
     * then follows in the same batch: the residual context that it left need not be written, marked and swept.
     */
    public void strip(DotSet clock) {
        if (!hasResiduals) {
            return;
        }
        DotSet base = clock.base();
        residualDots = residualDots == null ? null : residualDots.minus(base);
        changes.replaceAll((key, change) -> {
            Row stripped = change.after().strip(base);
            if (stripped.context().isEmpty() && !change.after().context().isEmpty()) {
                memory.residualWent(key);
            }
            if (residualDots != null && !residualDots.containsAll(stripped.context())) {
                residualDots = residualDots.union(stripped.context());
            }
            return change.to(stripped);
        });
    }

    /** With the clock it contains all stored residual contexts. Null while an earlier process may have left some. */
    @Nullable
    DotSet residualDots() {
        return residualDots;
    }

    /** An answer holds a row until the batch is written. */
    public void holds(Row row) {
        newBytes += row.weightBytes();
    }

    /** Whether a row of strict keys changes. */
    public boolean hasGroups() {
        return hasGroups;
    }

    public void addTo(Engine.Batch batch, EngineKeys keys, ExpiryIndex expiries) {
        for (Map.Entry<Key, RowChange> entry : changes.entrySet()) {
            Key key = entry.getKey();
            RowChange change = entry.getValue();
            changedKeys.add(key);
            if (!change.after().isEmpty()) {
                emptyDatabases.storing(key);
            }
            addRow(batch, keys, key, change);
            expiries.move(key, change.dueBeforeMillis(key), change.before(), change.after());
            summaries.written(key, change.after());
            hot.written(key, change.after());
            if (Cancels.needTidying(change.after().leaves())) {
                restate(key);
            }
        }
        for (Key key : restated) {
            expiries.move(key, 0, ExpiryIndex.RESTATE);
        }
        expiries.addTo(batch);
        rollbackLog.addTo(batch, keys);
        for (Event event : events) {
            addRecord(batch, keys, event);
        }
        for (Event event : named) {
            batch.delete(keys.log(event.dot));
            addRecord(batch, keys, event);
        }
    }

    private static void addRecord(Engine.Batch batch, EngineKeys keys, Event event) {
        if (event.name == null) {
            batch.put(keys.log(event.dot), event.key.bytes().array());
        } else {
            batch.put(
                    keys.namedLog(event.dot, event.facts != null),
                    LogRecord.encode(event.key, event.name, event.facts));
        }
    }

    private static void addRow(Engine.Batch batch, EngineKeys keys, Key key, RowChange change) {
        Row before = change.before();
        Row after = change.after();
        if (!after.isEmpty()) {
            batch.put(keys.row(key), Encoding.encodeRow(after));
        } else if (before == null || !before.isEmpty()) {
            batch.delete(keys.row(key));
        }
        batch.frees(change.freedBytes());
        if (!after.context().isEmpty() && !change.wasMarked()) {
            batch.put(keys.residual(key), new byte[0]);
        } else if (after.context().isEmpty() && change.wasMarked()) {
            batch.delete(keys.residual(key));
        }
    }

    /** The engine has the batch. */
    public void written() {
        emptyDatabases.written();
        pops.written();

        changes = Map.of();
        hasGroups = false;
        hasResiduals = false;
        events.clear();
        named.clear();
        restated.clear();
    }
}
