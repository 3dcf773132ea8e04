package io.dotkv.storage.replica;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.AttemptFacts;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirement;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.types.Update;
import io.dotkv.storage.api.IdentifiedWrite;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.PartitionClock.ResumePoint;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Vote;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.replica.pull.BackupRows;
import io.dotkv.storage.replica.pull.BareLeaves;
import io.dotkv.storage.replica.retry.WriteIdCursor;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.replica.store.LogRecord;
import io.dotkv.storage.replica.store.PartitionStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The answer of one replica to a pull: an iterator over messages of limited size, created from one snapshot and its
 * clock.
 *
 * <p>When the log still has every missing event, the answer is the rows of those events. Otherwise it is every row of
 * the partition, range by range, so that the receiver also learns which keys are gone; then the receiver may take the
 * clock. The names of events that are not in the log follow. When these events are not missing there, their names are
 * sent alone. A missing log record never means "nothing to send".
 *
 * <p>A full answer skips the keys up to the asker's resume point if the log has all events that were missed since. The
 * rows of these events then go first.
 *
 * <p>A full answer to another region has {@link BareLeaves} in place of those that the asker has.
 *
 * <p>A damaged row is left out and nothing is said about its key; then the answer ends without its
 * {@link PullMessage.End}, so that nobody takes it for whole.
 *
 * <p>Source: the anti-entropy of Gonçalves et al., <i>DottedDB</i>, 2017, with the full comparison added.
 *
 * <p>One thread at a time.
 */
public final class PullAnswer {

    private static final int EVENTS_AT_ONCE = 4096;

    private final PartitionId partition;
    private final View view;
    private final PartitionStore store;
    private final Sender sender;
    private final PartitionClock asker;
    private final long answer;
    private int batchBytes = ReplicaSettings.PULL_BYTES;
    private final TreeMap<Key, List<Dot>> missing = new TreeMap<>();
    private final Map<Dot, LogRecord> names = new HashMap<>();
    private WriteIdCursor unloggedNames;
    private DotSet need;
    private boolean full;
    private boolean omitsKnown;
    private boolean refusesFull;
    private Bytes sentUpTo = Bytes.EMPTY;
    private boolean rowsDone;
    private boolean ended;
    private int batches;
    private final Consumer<Key> onDamage;
    private @Nullable String damage;
    private @Nullable BackupRows backup;

    /**
     * Who sends: its node's number, and of its replica at the snapshot the clock, whether it votes, the promises about
     * retired actors, the events whose names it does not know, and the placement number.
     */
    public record Sender(int node, DotSet clock, Vote vote, List<Retirement> retired, DotSet unnamed, long placement) {
        /** The sender of a reading. */
        public static Sender of(int node, ReplicaView reading) {
            return new Sender(
                    node, reading.clock(), reading.vote(), reading.retired(), reading.unnamed(), reading.placement());
        }
    }

    /**
     * @param view the snapshot
     * @param asker the clock of the replica that asks
     * @param answer a random id
     * @param onDamage is told of the keys whose rows are damaged
     */
    public PullAnswer(View view, Sender sender, PartitionClock asker, long answer, Consumer<Key> onDamage) {
        this.onDamage = onDamage;
        this.partition = asker.partition();
        this.view = view;
        this.store = new PartitionStore(partition);
        this.sender = sender;
        this.asker = asker;
        this.answer = answer;
        DotSet all = withoutRetired(sender.clock().minus(asker.complete()), asker.clock());
        DotSet unlogged = all.intersect(store.pruned(view));
        this.full = all.hasFloors() || !asker.clock().containsAll(unlogged);
        this.need = full ? DotSet.EMPTY : all.minus(unlogged);
        this.unloggedNames = new WriteIdCursor(view, store.keys(), full ? all : unlogged);
        if (full) {
            asker.resume().ifPresent(point -> resumeAt(point, asker.clock(), unlogged));
        }
    }

    private void resumeAt(ResumePoint point, DotSet theirs, DotSet unlogged) {
        DotSet since = sender.clock().minus(theirs.union(point.covered()));
        if (sender.clock().base().containsAll(point.covered())
                && !since.hasFloors()
                && since.intersect(unlogged).isEmpty()) {
            need = since;
            sentUpTo = point.after();
        }
    }

    /** Sends all rows as a backup has them at this time, in the order of their keys, and no names. */
    public PullAnswer asSnapshot(long wallMillis, int maxValueBytes) {
        backup = new BackupRows(view, store, wallMillis, sender.clock(), maxValueBytes);
        full = true;
        need = DotSet.EMPTY;
        sentUpTo = Bytes.EMPTY;
        unloggedNames = new WriteIdCursor(view, store.keys(), DotSet.EMPTY);
        return this;
    }

    /** Sends no payload in a range whose dot the asker has. */
    public PullAnswer omittingKnown() {
        omitsKnown = true;
        return this;
    }

    /** Defers the asker instead of sending all rows. */
    public PullAnswer neverFull() {
        refusesFull = true;
        need = full ? DotSet.EMPTY : need;
        return this;
    }

    /** Ends each message after so many bytes of rows. */
    public PullAnswer inBatchesOf(int bytes) {
        batchBytes = bytes;
        return this;
    }

    /** Without actors that are retired here and of which the asker has all that there is. */
    private DotSet withoutRetired(DotSet missing, DotSet theirs) {
        DotSet rest = missing;
        for (Retirement retirement : sender.retired()) {
            if (retirement.isDone(sender.clock()) && retirement.isComplete(partition, theirs)) {
                rest = rest.minus(DotSet.allBelow(retirement.first()));
            }
        }
        return rest;
    }

    /** The next message, or null after the end. */
    public @Nullable PullMessage next() {
        if (ended) {
            return null;
        }
        PullMessage rows = null;
        try {
            rows = nextEvents();
            if (rows == null && full && refusesFull) {
                ended = true;
                return PullMessage.Unavailable.deferred(partition);
            }
            while (rows == null && full && !rowsDone) {
                rows = nextRange();
            }
            rows = rows == null ? nextNames() : rows;
        } catch (DamagedDataException e) {
            damage = e.getMessage();
        }
        if (rows != null) {
            batches++;
            return rows;
        }
        ended = true;
        return damage == null
                ? new PullMessage.End(
                        partition,
                        answer,
                        batches,
                        full,
                        sender.clock(),
                        sender.vote() == Vote.FULL,
                        sender.node(),
                        asker.replica(),
                        sender.placement(),
                        sender.vote() != Vote.NONE)
                : new PullMessage.Unavailable(partition, new Refusal(Refusal.Reason.DAMAGED, 0, damage));
    }

    /** The rows of the next missing events; null when there are no more, or the log turns out not to have them. */
    private @Nullable PullMessage nextEvents() {
        List<Delta> deltas = new ArrayList<>();
        List<IdentifiedWrite> named = new ArrayList<>();
        while (deltas.isEmpty() && findMissing()) {
            long bytes = 0;
            while (!missing.isEmpty() && bytes < batchBytes) {
                var next = missing.pollFirstEntry();
                Row row = exported(() -> store.row(view, next.getKey()));
                if (row != null) {
                    deltas.add(deltaOf(next.getKey(), row, next.getValue()));
                    for (Dot dot : next.getValue()) {
                        bytes += name(dot, named);
                    }
                    bytes += next.getKey().bytes().length() + row.weightBytes();
                }
            }
        }
        return deltas.isEmpty() ? null : rows(deltas, Optional.empty(), named);
    }

    /**
     * Adds the name of an event, to that of the event before it when both are of one write. Returns the size of its
     * facts.
     */
    private long name(Dot dot, List<IdentifiedWrite> named) {
        LogRecord record = names.remove(dot);
        Optional<WriteId> name = record == null ? Optional.empty() : record.name();
        AttemptFacts facts = record == null ? null : record.facts();
        if (name.isEmpty() && !sender.unnamed().contains(dot)) {
            return 0;
        }
        IdentifiedWrite last = named.isEmpty() ? null : named.getLast();
        if (last != null
                && facts == null
                && last.count() < Update.MAX_STEPS
                && last.name().equals(name)
                && last.first().actor().equals(dot.actor())
                && last.first().counter() + last.count() == dot.counter()) {
            named.set(named.size() - 1, new IdentifiedWrite(name, last.first(), last.count() + 1, last.attempt()));
        } else {
            named.add(new IdentifiedWrite(name, dot, 1, facts));
        }
        return facts == null ? 0 : facts.sizeBytes();
    }

    /** Looks the keys of missing events up, some events at a time; whether there are any. */
    private boolean findMissing() {
        if (!missing.isEmpty()) {
            return true;
        }
        DotSet some = firstOf(need, EVENTS_AT_ONCE);
        need = need.minus(some);
        long found = store.wholeLogRecords(view, some, (dot, record) -> {
            missing.computeIfAbsent(record.key(), any -> new ArrayList<>()).add(dot);
            record.name().ifPresent(_ -> names.put(dot, record));
        });
        if (found != some.size()) {
            missing.clear();
            full = true;
            need = DotSet.EMPTY;
            sentUpTo = Bytes.EMPTY;
        }
        return !missing.isEmpty();
    }

    /** A row as it may be read. */
    private interface Source {
        Row row() throws DamagedRowException;
    }

    /** The row as it is sent, or null when it is damaged. */
    private @Nullable Row exported(Source source) {
        try {
            return source.row().fill(sender.clock());
        } catch (DamagedRowException e) {
            noteDamage(e);
            return null;
        }
    }

    /** The rows of the next range of keys; null when a damaged row alone was left out. */
    private @Nullable PullMessage nextRange() {
        List<Delta> deltas = new ArrayList<>();
        long bytes = 0;
        Bytes after = sentUpTo;
        rowsDone = true;
        try (Cursor rows = store.rows(view, after, Bytes.EMPTY)) {
            while (rowsDone && rows.next()) {
                Key key = EngineKeys.keyOf(rows.key());
                Row row = exported(() -> PartitionStore.decode(key, rows.value()));
                int before = deltas.size();
                if (row == null || !add(key, row, deltas)) {
                    return breakOff(key, after, deltas);
                }
                bytes += key.bytes().length() + row.weightBytes();
                if (deltas.size() > before && !deltas.get(before).key().equals(key)) {
                    // In a backup, the row of a key comes with the first row of its collections.
                    bytes += deltas.get(before).weightBytes();
                }
                sentUpTo = key.bytes();
                rowsDone = bytes < batchBytes;
            }
        }
        return range(deltas, after, rowsDone ? Optional.empty() : Optional.of(sentUpTo));
    }

    /** Whether the row could be added: that of a backup depends on other rows, which can be damaged. */
    private boolean add(Key key, Row row, List<Delta> deltas) {
        if (backup == null) {
            return deltas.add(deltaOf(key, row, List.of()));
        }
        try {
            backup.of(key, row)
                    .forEach(
                            saved -> deltas.add(deltaOf(saved.key(), saved.row().fill(sender.clock()), List.of())));
            return true;
        } catch (DamagedRowException e) {
            noteDamage(e);
            return false;
        }
    }

    private void noteDamage(DamagedRowException e) {
        damage = e.getMessage();
        onDamage.accept(e.key());
    }

    /** The names of events that are not in the log, when all rows are sent; null when there are no more. */
    private @Nullable PullMessage nextNames() {
        List<IdentifiedWrite> next = unloggedNames.next(batchBytes);
        return next.isEmpty()
                ? null
                : new PullMessage.Rows(partition, answer, List.of(), Optional.empty(), DotSet.EMPTY, next);
    }

    /** Ends the range before a damaged row; the next range begins behind it. */
    private @Nullable PullMessage breakOff(Key damaged, Bytes after, List<Delta> deltas) {
        Bytes last = sentUpTo;
        sentUpTo = damaged.bytes();
        rowsDone = false;
        return deltas.isEmpty() ? null : range(deltas, after, Optional.of(last));
    }

    private PullMessage range(List<Delta> deltas, Bytes after, Optional<Bytes> upTo) {
        PullMessage.KeyRange range =
                new PullMessage.KeyRange(after, upTo, sender.clock().base());
        if (!omitsKnown) {
            return rows(deltas, Optional.of(range), List.of());
        }
        List<Dot> bare = new ArrayList<>();
        deltas.replaceAll(delta -> BareLeaves.strip(delta, asker.clock(), bare));
        return new PullMessage.Rows(
                partition, answer, deltas, Optional.of(range), range.covered(), List.of(), List.of(), DotSet.of(bare));
    }

    /* Each row is exported under the base of the clock at least. */
    private PullMessage rows(List<Delta> deltas, Optional<PullMessage.KeyRange> whole, List<IdentifiedWrite> named) {
        return new PullMessage.Rows(
                partition, answer, deltas, whole, sender.clock().base(), named);
    }

    /** A row as a delta with these events; the events of its leaves are whole in it in any case. */
    private static Delta deltaOf(Key key, Row row, List<Dot> events) {
        DotSet named = DotSet.of(events);
        List<Dot> all = new ArrayList<>(events);
        for (Leaf leaf : row.leaves()) {
            if (!named.contains(leaf.dot())) {
                all.add(leaf.dot());
            }
        }
        return new Delta(key, row.leaves(), row.context().union(named), all);
    }

    /** The first so many dots of a set, or all. */
    public static DotSet firstOf(DotSet set, long limit) {
        DotSet first = DotSet.EMPTY;
        long left = limit;
        for (Actor actor : set.actors()) {
            long[] runs = set.runsOf(actor);
            for (int run = 0; run < runs.length && left > 0; run += 2) {
                boolean isWhole = runs[run + 1] - runs[run] < left;
                long end = isWhole ? runs[run + 1] : runs[run] + left - 1;
                DotSet part = DotSet.upTo(actor, end).minus(DotSet.upTo(actor, runs[run] - 1));
                first = first.union(part);
                left -= end - runs[run] + 1;
            }
        }
        return first;
    }
}
