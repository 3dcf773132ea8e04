package io.dotkv.storage.replica.write;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.AttemptFacts;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Renewal;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.feed.history.HistorySweep;
import io.dotkv.storage.hold.Holders;
import io.dotkv.storage.hold.Holds;
import io.dotkv.storage.replica.pull.FullAnswers;
import io.dotkv.storage.replica.pull.PullTaker;
import io.dotkv.storage.replica.retry.WriteIdTable;
import io.dotkv.storage.replica.retry.WriteIds;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.replica.store.EventLog;
import io.dotkv.storage.replica.store.PartitionStore;
import io.dotkv.storage.replica.store.ResidualSweep;
import io.dotkv.storage.replica.store.RetiredActors;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Joins deltas into the rows and the clock of a replica, staged for its next batch. All changes of a replica pass here:
 * writes that begin at this replica, deltas of other replicas, and changes by background jobs. {@link PlainPuts} is a
 * short cut for puts of plain values.
 *
 * <p>One thread.
 */
public final class RowWriter implements PullTaker.Applier, HistorySweep.Writer {
    private static final int EMPTY_ROWS_PER_ROW = 10;

    /** In a step of stripping, so many bytes of values count as one more row. */
    private static final int ROW_BYTES = 32 << 10;

    private final Engine engine;
    private final PartitionStore store;
    private final EventLog log;
    private final RetiredActors retired;
    private final FullAnswers answers;
    private final RecentWrites recent = new RecentWrites();
    private final SiblingCount siblings = new SiblingCount();
    private final HotRows hot;
    private final Staging staging;
    private final Holds holds;
    private final ResidualSweep residuals;
    private final WriteIdTable writes;
    private final WriteIds writeIds;
    private final PlainPuts plainPuts;
    private DotSet pulledUnder = DotSet.EMPTY;
    private long issuedBefore;
    private @Nullable FarConflictCheck farConflicts;
    private @Nullable OpenRange range;

    /**
     * The keys of a message of a pull that is being joined, as a range of a full answer. The events of the range enter
     * the clock together, to save work: rows come in order of key, so the clock has up to one gap for each row, and
     * each change of the clock copies all gaps.
     *
     * @param present the keys that had a row before
     */
    private record OpenRange(Set<Key> present, Set<Dot> events) {}

    public RowWriter(Engine engine, PartitionStore store, EventLog log, RetiredActors retired, HotRows hot) {
        this.hot = hot;
        this.staging = new Staging(recent, siblings, hot);
        this.holds = new Holds(staging.rollbackLog()::covers);
        this.engine = engine;
        this.store = store;
        this.log = log;
        this.retired = retired;
        this.answers = new FullAnswers(engine, store.keys());
        this.residuals = new ResidualSweep(store);
        this.writes = new WriteIdTable(store.keys(), engine);
        this.writeIds = new WriteIds(writes, store.unnamed(engine));
        this.plainPuts = new PlainPuts(this, recent);
        store.forEachResidual(engine, recent::residualCame);
        staging.pops().load(engine, store);
        log.keepFrom(staging.rollbackLog()::firstEvent);
    }

    /** The clock as of the last staged change. */
    @Override
    public DotSet clock() {
        return log.clock();
    }

    public PartitionStore store() {
        return store;
    }

    public EventLog log() {
        return log;
    }

    /**
     * The full answers to pulls that are under way. For the keys that have arrived, such an answer records which events
     * the sender had seen. The clock and the rows do not show all of these events yet.
     */
    public FullAnswers answers() {
        return answers;
    }

    public Holds holds() {
        return holds;
    }

    @Override
    public boolean mayRewrite(Key key) {
        return Holders.mayRewrite(holds, key);
    }

    public Staging staging() {
        return staging;
    }

    public HotRows hotRows() {
        return hot;
    }

    public PlainPuts plainPuts() {
        return plainPuts;
    }

    /** Any thread. */
    public SiblingCount siblings() {
        return siblings;
    }

    public void watch(FarConflictCheck check) {
        farConflicts = check;
    }

    public WriteIdTable writes() {
        return writes;
    }

    public WriteIds writeIds() {
        return writeIds;
    }

    /** The row as of the last staged change, with its residual context. */
    @Override
    public Row row(Key key) throws DamagedRowException {
        Row staged = staging.row(key);
        if (staged != null) {
            return staged;
        }
        Row row = hot.get(key);
        if (row == null) {
            row = store.row(engine, key);
            hot.read(key, row);
        }
        return row;
    }

    /** The keys with a prefix that have a stored or a staged row. */
    public Set<Key> keys(Bytes prefix) {
        Set<Key> keys = new LinkedHashSet<>();
        try (Cursor stored = store.rows(engine, Bytes.EMPTY, prefix)) {
            while (stored.next()) {
                keys.add(EngineKeys.keyOf(stored.key()));
            }
        }
        staging.keys().stream().filter(key -> key.bytes().startsWith(prefix)).forEach(keys::add);
        return keys;
    }

    /**
     * Sets the last counter that this process issued when it held the partition before, so that no dot is issued twice.
     */
    public void continuesAfter(long counter) {
        issuedBefore = counter;
    }

    /** The counter of the last event that an actor of this process has issued here. */
    public long lastIssued(Actor own) {
        return Math.max(issuedBefore, clock().highest(own));
    }

    /** Takes events of an actor of this process out of the clock. Their dots are not issued again. */
    public void forget(Actor own, DotSet events) {
        issuedBefore = lastIssued(own);
        recent.forgetEvents();
        staging.forget(events);
        log.forget(events);
    }

    /** The next dot of an actor of this process. */
    @Override
    public Dot next(Actor own) {
        return new Dot(own, lastIssued(own) + 1);
    }

    /**
     * Stages a delta.
     *
     * @return the number of events that were new; -1, with nothing staged, if a new event is of a retired actor and is
     *     no longer accepted
     */
    @Override
    public int apply(Delta delta) throws DamagedRowException {
        return apply(delta, false);
    }

    /** @param isWrite whether the delta is that of one write, and not the state of a row */
    public int apply(Delta delta, boolean isWrite) throws DamagedRowException {
        if (!admits(delta)) {
            return -1;
        }
        int before = staging.eventCount();
        if (range != null) {
            joinForeign(delta, range.present.contains(delta.key()) ? row(delta.key()) : Row.EMPTY, isWrite);
        } else if (overwritesUnread(delta)) {
            enterClock(delta);
            writes.unsettle(delta.key());
            staging.overwrite(delta.key(), null, new Row(delta.leaves(), delta.context()).strip(clock()));
        } else {
            joinForeign(delta, row(delta.key()), isWrite);
        }
        return staging.eventCount() - before;
    }

    /**
     * Stages the first write of a row whose name is new, as {@link #apply} does, but mostly without reading the row. A
     * later write of that row can have arrived first, but has then left a residual.
     */
    public int applyFirst(Delta delta) throws DamagedRowException {
        DotSet residual = staging.residualDots();
        if (clock().contains(delta.events().getFirst())
                || staging.changes(delta.key())
                || !answers.areNone()
                || !(recent.hasNoResidual(delta.key()) || (residual != null && residual.isEmpty()))
                || !admits(delta)) {
            return apply(delta, true);
        }
        join(delta, Row.EMPTY);
        return 1;
    }

    /**
     * Joins a delta of another replica. A replica that has missed a renewal removes the leaf at its old expiry, without
     * an event, so no pull would tell that removal to the replicas that keep the leaf. If the join drops a renewed
     * leaf, the row is therefore marked to be written again as an event.
     */
    private void joinForeign(Delta delta, Row before, boolean isWrite) {
        DotSet known = clock();
        Row after = join(delta, before);
        if (farConflicts != null) {
            farConflicts.joined(delta.key(), after, known);
        }
        if (losesRenewal(delta.leaves(), after, known)
                || (!isWrite && losesRenewal(before.leaves(), after, DotSet.EMPTY))) {
            staging.restate(delta.key());
        }
    }

    private static boolean losesRenewal(List<Leaf> leaves, Row after, DotSet except) {
        for (Leaf leaf : leaves) {
            Renewal renewal = leaf.renewal();
            if (renewal != null
                    && !except.contains(renewal.dot())
                    && after.leaf(leaf.dot()).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void inRange(Set<Key> present, Runnable work) {
        Set<Dot> events = new LinkedHashSet<>();
        range = new OpenRange(present, events);
        try {
            work.run();
        } finally {
            range = null;
            log.takeAll(events);
        }
    }

    @Override
    public long stagedBytes() {
        return staging.newBytes();
    }

    /**
     * Whether a delta may be staged. It may not if one of its events is new here, is of a retired actor, and lies
     * beyond the last events that the replica has promised to take from that actor.
     */
    public boolean admits(Delta delta) {
        return retired.admits(delta, clock());
    }

    /**
     * Whether the delta is a new value that replaces the row whatever the row holds, so that the row need not be read.
     *
     * <p>A delete does not qualify. While the batch is written, a reader must get the old row from the engine, since
     * the batch has no copy of it. The engine shows the new row shortly before the new clock is published. The reader
     * recognises such a row by its new leaf, and tries again. A delete has no leaf to recognise.
     *
     * <p>An element row does not qualify, because the index of its collection needs the old row.
     */
    private boolean overwritesUnread(Delta delta) {
        return delta.leaves().size() == 1
                && !delta.key().bytes().startsWith(ElementRows.PREFIX)
                && !clock().contains(delta.leaves().getFirst().dot())
                && !staging.changes(delta.key())
                && answers.areNone()
                && recent.isAllCovered(delta.key(), clock(), delta.context());
    }

    /** Stages the join of a delta with the present row, and returns the resulting row. */
    public Row join(Delta delta, Row before) {
        // What is covered is judged by the clock as it was before the delta's own events enter it.
        DotSet cover = coverFor(delta, before);
        Row joined = before.join(delta.leaves(), delta.context(), cover);
        if (delta.events().isEmpty() && !cover.containsAll(delta.context())) {
            // A read repair covers events that are missing here, and does not tell which of them were for its key. So
            // the key counts as written for clients that WATCH it, even if its leaves stay the same.
            staging.stamps().written(delta.key());
        }
        DotSet copied = answers.covered(delta.key());
        if (!copied.isEmpty()) {
            // An unfinished full answer has passed this key, and its sender had seen the events in "copied". If a leaf
            // of the delta has such a dot and is not in the row here, it was replaced, so the join drops it. The row's
            // context then keeps those dots, because the replacing event may never reach the clock: its actor can be
            // retired without that event before the answer ends.
            Row fewer = before.join(delta.leaves(), delta.context(), cover.union(copied));
            joined = fewer.leaves().size() == joined.leaves().size()
                    ? joined
                    : new Row(fewer.leaves(), fewer.context().union(copied));
        }
        enterClock(delta);
        Row after = joined.strip(clock());
        writes.unsettle(delta.key());
        staging.change(delta.key(), before, after);
        return after;
    }

    /**
     * What the row and the clock cover. In a range, that union would copy all gaps of the clock. So it is left at the
     * dots of the delta's leaves, which are all that the join of a delta with events asks about.
     */
    private DotSet coverFor(Delta delta, Row before) {
        if (range == null || delta.events().isEmpty() || before.context().isEmpty()) {
            return before.context().union(clock());
        }
        return before.context()
                .union(DotSet.of(delta.leaves().stream()
                        .map(Leaf::dot)
                        .filter(clock()::contains)
                        .toList()));
    }

    /** Stages a write that begins at this replica, with its write id. Returns the row after the write. */
    public Row join(Delta delta, Row before, @Nullable WriteId name) {
        // A write that can be undone gets its name at the commit, or a retry would take a void attempt for applied.
        if (name != null && !staging.rollbackLog().isRecording()) {
            writeIds.beginOwn(delta, name);
        }
        Row after = join(delta, before);
        writeIds.end();
        return after;
    }

    /** Gives an own write that was staged undoably its write id. */
    public void name(Delta write, @Nullable WriteId name) {
        for (int at = 0; name != null && at < write.events().size(); at++) {
            Dot dot = write.events().get(at);
            AttemptFacts facts = at == 0 ? write.attempt() : null;
            writes.learn(name, dot, write.key(), facts);
            writes.unsettle(write.key());
            if (log.hasRecord(dot)) {
                staging.name(dot, write.key(), name, facts);
            }
        }
    }

    /**
     * Writes a row anew with only these leaves, as an event whose context is that of the whole row. The event carries
     * all these leaves, because the removal of a leaf must not reach a replica without the leaves that have superseded
     * it.
     */
    @Override
    public void rewrite(Actor own, Key key, Row row, List<Leaf> leaves) {
        Dot dot = next(own);
        join(new Delta(key, leaves, row.fill(clock()).context().with(dot), List.of(dot)), row);
    }

    /**
     * Strips up to {@code limit} rows that have a residual, and stages the changes. While the rows have no leaves, up
     * to ten times as many are stripped, because a pull leaves one such row for each element that a sweep has deleted.
     * Large rows end the step early. Damaged rows are skipped, because their readers report them.
     *
     * @return how many rows were looked at, at most the limit
     */
    public int strip(int limit) {
        int looked = 0;
        long bytes = 0;
        for (int turn = 0; turn < EMPTY_ROWS_PER_ROW && !recent.areNoResiduals(); turn++) {
            List<Key> keys = residuals.next(engine, clock().base(), limit);
            boolean areEmpty = true;
            for (Key key : keys) {
                List<Leaf> leaves = strip(key);
                areEmpty &= leaves != null && leaves.isEmpty();
                bytes += leaves == null ? 0 : Leaf.sizeBytes(leaves);
                if (bytes / ROW_BYTES >= limit) {
                    residuals.resumeAfter(key);
                    return limit;
                }
            }
            looked = Math.max(looked, keys.size());
            if (!areEmpty || keys.size() < limit) {
                break;
            }
        }
        return (int) Math.min(limit, looked + bytes / ROW_BYTES);
    }

    /** Strips one row, and returns its leaves; null if the row is damaged. */
    private @Nullable List<Leaf> strip(Key key) {
        try {
            Row row = store.row(engine, key);
            staging.change(key, row, row.strip(clock()));
            return row.leaves();
        } catch (DamagedRowException e) {
            // A reader of the row reports the damage. Here the row must not hold up other rows.
            return null;
        }
    }

    /** Notes the base with which the peer has filled the arriving rows of a pull. */
    public void pulledUnder(DotSet base) {
        pulledUnder = base;
    }

    /**
     * Whether the clock still lacks events of the base that was last given to {@link #pulledUnder}. The pulled rows
     * have that base in their contexts, so they keep a residual until more of the pull's answer has come.
     */
    public boolean isWithinAnswer() {
        return !clock().containsAll(pulledUnder);
    }

    public int residualCount() {
        return recent.residualCount();
    }

    /**
     * The keys of the stored rows whose residual passes a test. Damaged rows are skipped. There can be millions of rows
     * with a residual during a pull, so they are read only if one of them may pass.
     *
     * @param test if a set of dots passes the test, each superset must pass it too
     */
    public List<Key> residuals(Predicate<DotSet> test) {
        DotSet named = staging.residualDots();
        if (named != null && !test.test(named.union(clock()))) {
            return List.of();
        }
        List<Key> passing = new ArrayList<>();
        store.forEachResidual(engine, key -> {
            try {
                if (test.test(store.row(engine, key).context())) {
                    passing.add(key);
                }
            } catch (DamagedRowException e) {
                // A reader of the row reports the damage.
            }
        });
        return passing;
    }

    /** Stages a delta in place of a row that is damaged, whatever the clock covers. */
    public void replaceDamaged(Delta delta) {
        // The read can fail, so it comes before any change.
        boolean isMarked = store.isMarkedResidual(engine, delta.key());
        answers.giveUp();
        enterClock(delta);
        writes.unsettle(delta.key());
        staging.replaceDamaged(delta.key(), isMarked, new Row(delta.leaves(), delta.context()).strip(clock()));
    }

    /** Stages an earlier state of a row in place of the present one, which is damaged. */
    public void restoreDamaged(Key key, Row earlier) {
        staging.replaceDamaged(key, store.isMarkedResidual(engine, key), earlier);
    }

    private void enterClock(Delta delta) {
        delta.events().forEach(event -> take(event, delta.key()));
        // The dot of each leaf enters the clock, even if the delta does not list it as an event. No pull would find a
        // leaf whose dot is outside the clock.
        delta.leaves().forEach(leaf -> take(leaf.dot(), delta.key()));
    }

    private void take(Dot dot, Key key) {
        boolean isNew = range == null ? log.take(dot) : !clock().contains(dot) && range.events.add(dot);
        WriteId called = writeIds.nameOf(dot);
        if (isNew) {
            recent.event(dot, key);
            staging.event(dot, key, called, writeIds.factsOf(dot));
        }
        if (writeIds.taken(dot, key, isNew) && called != null && log.hasRecord(dot)) {
            staging.name(dot, key, called, writeIds.factsOf(dot));
        }
    }
}
