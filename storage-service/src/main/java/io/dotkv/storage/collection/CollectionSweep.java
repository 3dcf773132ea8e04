package io.dotkv.storage.collection;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Range;
import io.dotkv.kernel.types.Cancels;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.kernel.types.PageLeaves;
import io.dotkv.kernel.types.RowEdit;
import io.dotkv.storage.hold.Holders;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.EventLog;
import io.dotkv.storage.replica.store.ExpiryIndex;
import io.dotkv.storage.replica.write.RowWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The background work that completes deletes and expiries of large collections. All its changes are events, so that a
 * replica which is away or new gets them like any other write.
 *
 * <ol>
 *   <li>The <i>deadline</i>, a leaf in the control row that says when all elements expire, is corrected if it differs
 *       from the expiry of the key.
 *   <li>A deadline that has passed becomes a clear mark.
 *   <li>The leaves that a clear mark covers are deleted. A <i>swept mark</i>, another leaf in the control row,
 *       then records the replica's clock, which includes these deletes.
 *   <li>When all replicas have that clock, the clear marks and swept marks are removed.
 *   <li>A head without elements is removed, and elements without a head get one.
 *   <li>A long string is stored in <i>pages</i>, which are element rows. A leaf in the key's row, the <i>header</i>,
 *       describes them. If the string has lost its header, its head becomes a clear mark.
 * </ol>
 *
 * <p>The node that wrote a leaf acts on that leaf. The other nodes begin a minute later, in case the writer is gone.
 * But they delete no element rows while the writer of the clear mark votes and has lately reported its clock, since
 * their events would only repeat the writer's.
 *
 * <p>Peers get the events by pulls. While a peer lacks more events than the log is sure to keep, the sweep takes only
 * one step a second, so that the peer can catch up without a full answer.
 */
public final class CollectionSweep {

    /**
     * The time under which the {@link ExpiryIndex} lists a collection that a change has just left with work for the
     * sweep. It is far in the past, so the sweep looks at the collection at once.
     */
    public static final long AT_ONCE = ExpiryIndex.RESTATE + 1;

    private static final long AGAIN_MILLIS = 2_000;
    private static final long LONGEST_PAUSE_MILLIS = 3_600_000;
    private static final int PAUSES_PER_WAIT = 16;
    private static final long TAKE_OVER_MILLIS = 60_000;

    private static final long SLOW_STEP_MILLIS = 1_000;

    /**
     * Each row that a step frees is an event, which peers pull from the log. So a step handles no more rows than the
     * log retains events. If the log retains fewer than this number, this number is the limit instead.
     */
    private static final int FEW_ROWS = 100;

    /**
     * A cursor of the engine takes time to skip rows that are already deleted. So the key range of a step spans about
     * this many times the step's limit of rows, and at most twice that.
     */
    private static final int PASSED_PER_ROW = 4;

    /** A row counts against a step's limit once more per this many bytes, because a batch holds its rows in memory. */
    private static final int ROW_BYTES = 4 << 10;

    private final CollectionPorts ports;

    /** The events by which this sweep has deleted rows, as far as the log has them. */
    private DotSet issued = DotSet.EMPTY;

    private long steppedMillis;

    /**
     * The inputs of one step.
     *
     * @param nowMillis the own wall time
     * @param passedMillis a wall time that has passed for a majority of the replicas
     * @param limit how many rows to look at
     */
    public record Turn(Actor own, long nowMillis, long passedMillis, int limit, Consumer<Key> onDamage) {}

    /**
     * @param rows how many rows the step has looked at
     * @param againMillis when to go on; 0 if nothing is left
     */
    public record Progress(int rows, long againMillis) {}

    public CollectionSweep(CollectionPorts ports) {
        this.ports = ports;
    }

    /** Stages the next step for a collection that the {@link ExpiryIndex} lists as due at {@code markMillis}. */
    public Progress step(ElementRows collection, long markMillis, Turn turn) throws DamagedRowException {
        ports.indexes().trim();
        ElementIndex index = ports.indexes().of(collection);
        long soonMillis = markMillis == turn.passedMillis ? markMillis - 1 : turn.passedMillis;
        Row control = ports.rows().row(index.control());
        if (!index.isCounted()) {
            ports.indexes().touched(index);
            return new Progress(index.count(ports.rows(), turn.limit, turn.onDamage), soonMillis);
        }
        if (collection.kind() != Kind.STRING && !mendDeadline(index, control, markMillis == AT_ONCE, turn)) {
            return new Progress(0, turn.nowMillis + AGAIN_MILLIS);
        }
        if (LargeCollections.isPastDeadline(control, turn.passedMillis - ExpiryIndex.GRACE_MILLIS)) {
            return Holders.mayExpire(ports.rows().holds(), collection.owner())
                    ? expire(index, control, turn)
                    : new Progress(0, turn.nowMillis + AGAIN_MILLIS);
        }
        List<Leaf> marks = LargeCollections.clearMarks(control);
        if (index.sweptUpTo() != null && (marks.isEmpty() || mayDelete(marks, turn))) {
            return new Progress(waitsForPeers(turn) ? 0 : delete(index, turn), soonMillis);
        }
        boolean areMarksDone = finishMarks(index, control, turn);
        boolean isHeadRight = mendHead(index, control, markMillis == AT_ONCE, turn);
        if (!isHeadRight) {
            return new Progress(0, turn.nowMillis + AGAIN_MILLIS);
        }
        return new Progress(0, areMarksDone ? 0 : turn.nowMillis + pauseMillis(control));
    }

    /**
     * Corrects the deadline if concurrent commands have made it differ from the key's expiry. Returns false if the
     * deadline was wrong, whether or not this call has corrected it. The step then ends, so that a wrong deadline
     * deletes nothing.
     */
    private boolean mendDeadline(ElementIndex index, Row control, boolean isFirstLook, Turn turn)
            throws DamagedRowException {
        List<Leaf> heads = LargeCollections.decidingHeads(
                ports.rows().row(index.keys().owner()), index.keys().kind());
        long endMillis = LargeCollections.endMillis(heads, control);
        if (index.size() == 0
                || endMillis == LargeCollections.deadlineMillis(control)
                || (endMillis != 0 && ExpiryIndex.dueMillis(endMillis) <= turn.passedMillis)) {
            return true;
        } else if (!isFirstLook && isDue(heads, turn)) {
            write(index.control(), control, turn, edit -> edit.deadline(endMillis));
        }
        return false;
    }

    /**
     * Writes a clear mark for each collection whose heads are among the expired leaves in {@code ended}, which are
     * about to leave the row of the key. Without the mark, the sweep would find elements without a head, and give them
     * a new one. No mark is needed if the deadline has passed and will delete the elements. The pages of a long string
     * stay and do get a new head, because the leaf that describes them, the string's header, may live on.
     */
    public void clearEnded(Key key, Row row, List<Leaf> ended, Turn turn) throws DamagedRowException {
        if (!LargeCollections.hasHead(row)) {
            return;
        }
        for (Kind kind : ElementRows.kinds()) {
            List<Leaf> heads = LargeCollections.decidingHeads(row, kind);
            List<Leaf> going = heads.stream()
                    .filter(head -> Row.dotsOf(ended).contains(head.dot()))
                    .toList();
            if (going.isEmpty() || kind == Kind.STRING) {
                continue;
            }
            ports.indexes().trim();
            ElementIndex index = ports.indexes().of(new ElementRows(key, kind));
            Row control = ports.rows().row(index.control());
            boolean isWhole = going.size() == heads.size();
            if ((index.size() > 0 || !index.isCounted())
                    && !(isWhole && LargeCollections.isPastDeadline(control, turn.nowMillis))) {
                write(index.control(), control, turn, edit -> {
                    edit.partialClearMark(LargeCollections.clocksOf(going).union(LargeCollections.cleared(control)));
                    edit.deadline(isWhole ? 0 : LargeCollections.endMillis(heads, control));
                });
            }
        }
    }

    /**
     * An element can have a value in the row of its key, and a newer value or a removal mark in its element row, which
     * hides the former. The leaves in {@code going} are about to leave the element row {@code key}. This method removes
     * the values that they hide, which would otherwise show again.
     */
    public void removeLosers(Key key, Row going, Turn turn) throws DamagedRowException {
        ElementRows collection = ElementRows.of(key);
        if (collection == null
                || !collection.kind().hasIncrements()
                || going.leaves().isEmpty()) {
            return;
        }
        Row owner = ports.rows().row(collection.owner());
        Predicate<Leaf> hasLost = leaf -> ElementLeaves.hasLost(leaf, going);
        if (owner.leaves().stream().anyMatch(hasLost)) {
            write(collection.owner(), owner, turn, edit -> edit.remove(hasLost));
        }
    }

    /**
     * Stages the cancels for shares that a clear mark has deleted, and that a later version of the share has replaced
     * since. For example, a share of 5 is deleted while its actor concurrently adds 1. The new share is 6, so a cancel
     * must subtract 5. The write of a clear mark reads no element, so it makes no cancels. The sweep usually makes them
     * when it deletes a share, but a later version of the share can arrive before the sweep.
     */
    public void cancelClearedShares(Actor own) {
        for (var each = ports.indexes().takeContinued();
                each != null;
                each = ports.indexes().takeContinued()) {

            Row row = ports.row(each.getKey());
            List<Leaf> leaves = new ArrayList<>(row.leaves());
            long next = ports.history().next(own, each.getKey()).counter();
            long millis = Leaf.newestTime(leaves).millis();
            for (Leaf share : each.getValue()) {
                leaves.add(Cancels.resetOf(share, new Dot(own, next++), millis));
            }
            leaves.sort(Comparator.comparing(Leaf::dot));
            ports.history().rewrite(own, each.getKey(), row, leaves, millis, false);
        }
    }

    /**
     * The pause before the next look at a control row. Another region can be away for days, so the pause grows while
     * swept marks wait for that region.
     */
    private long pauseMillis(Row control) {
        long waitedMillis = LargeCollections.sweptMarks(control).isEmpty()
                ? 0
                : ports.peers().farSilenceMillis();
        return Math.clamp(waitedMillis / PAUSES_PER_WAIT, AGAIN_MILLIS, LONGEST_PAUSE_MILLIS);
    }

    private Progress expire(ElementIndex index, Row control, Turn turn) {
        if (isDue(List.of(LargeCollections.deadline(control).orElseThrow()), turn)) {
            write(index.control(), control, turn, edit -> {
                edit.clearMark(ports.rows().clock().union(LargeCollections.cleared(control)));
            });
        }
        return new Progress(0, turn.nowMillis + AGAIN_MILLIS);
    }

    private boolean mayDelete(List<Leaf> marks, Turn turn) {
        int writer = Collections.min(marks, Leaf.NEWEST_FIRST).dot().actor().node();
        return isDue(marks, turn) && !ports.peers().isAtWork(writer);
    }

    private boolean waitsForPeers(Turn turn) {
        EventLog log = ports.rows().log();
        issued = log.recorded(issued);
        return Math.abs(turn.nowMillis - steppedMillis) < SLOW_STEP_MILLIS
                && ports.peers().mostLacked(issued) > log.sweepWindow();
    }

    private int delete(ElementIndex index, Turn turn) {
        SequencedMap<Key, Row> found = new LinkedHashMap<>();
        Bytes last = Objects.requireNonNull(index.sweptUpTo());
        long spent = 0;
        long limit = Math.min(turn.limit, Math.max(FEW_ROWS, ports.rows().log().retention()));
        Bytes end = index.digestAfter(last, PASSED_PER_ROW * limit);
        try (Overlay.Walk walk = index.walkRows(Range.above(last), end)) {
            while (spent < limit && walk.hasNext()) {
                Overlay.Entry entry = walk.next();
                last = index.keys().digestIn(ElementIndex.keyOf(entry));
                spent += 1 + entry.value().length() / ROW_BYTES;
                try {
                    found.put(ElementIndex.keyOf(entry), ElementIndex.rowOf(entry, ports.rows()));
                } catch (DamagedRowException e) {
                    turn.onDamage.accept(e.key());
                }
            }
            last = walk.hasNext() ? last : end;
        }
        DotSet before = ports.rows().clock();
        for (Map.Entry<Key, Row> each : found.sequencedEntrySet()) {
            if (index.hasDeleted(each.getValue())) {
                remove(each.getKey(), each.getValue(), index.deleted(each.getValue()), turn);
            }
        }
        issued = issued.union(ports.rows().clock().minus(before));
        steppedMillis = turn.nowMillis;
        index.sweptUpTo(last);
        ports.indexes().touched(index);
        return (int) (last == null ? spent : Math.max(spent, turn.limit));
    }

    /**
     * Removes deleted leaves from an element row. As in {@link RowWriter#rewrite}, the delta has all leaves that stay
     * and the row's whole context, so it removes all other leaves that this replica has seen.
     */
    private void remove(Key key, Row row, List<Leaf> deleted, Turn turn) {
        RowWriter rows = ports.rows();
        Dot dot = rows.next(turn.own);
        List<Leaf> kept =
                row.leaves().stream().filter(leaf -> !deleted.contains(leaf)).toList();
        Delta delta = new Delta(key, kept, row.fill(rows.clock()).context().with(dot), List.of(dot));
        rows.join(ports.withResets(delta, row, turn.nowMillis), row);
    }

    /** Writes a swept mark, or removes all marks, when that is due. Returns whether the control row had no marks. */
    private boolean finishMarks(ElementIndex index, Row control, Turn turn) {
        List<Leaf> marks = LargeCollections.clearMarks(control);
        List<Leaf> swept = LargeCollections.sweptMarks(control);
        if (marks.isEmpty() && swept.isEmpty()) {
            return true;
        }
        DotSet clock = ports.rows().clock();
        DotSet covered = LargeCollections.cleared(control).union(Row.dotsOf(marks));
        List<DotSet> proofs = swept.stream()
                .map(leaf -> LargeCollections.clocksOf(List.of(leaf)))
                .filter(proof -> proof.containsAll(covered))
                .toList();
        if (!isDue(marks.isEmpty() ? swept : marks, turn)) {
            return false;
        } else if (proofs.stream().anyMatch(ports.peers().everywhere(clock)::containsAll)) {
            write(index.control(), control, turn, RowEdit::removeMarks);
        } else if (proofs.isEmpty() && index.sweptUpTo() == null && clock.containsAll(covered)) {
            write(index.control(), control, turn, edit -> edit.sweptMark(clock));
        }
        return false;
    }

    /**
     * Adds or removes the head of a key if needed. Returns true if nothing was wrong: a key has a head exactly if it
     * has element rows. The deltas of a pull come in any order, so a mismatch is not mended at the first look.
     */
    private boolean mendHead(ElementIndex index, Row control, boolean isFirstLook, Turn turn)
            throws DamagedRowException {
        Key key = index.keys().owner();
        Kind kind = index.keys().kind();
        Row row = ports.rows().row(key);
        List<Leaf> heads = LargeCollections.heads(row, kind);
        DotSet clock = ports.rows().clock();
        boolean lacksHeader = kind == Kind.STRING && !PageLeaves.needRows(row.leaves());
        if (lacksHeader && !heads.isEmpty()) {
            clearPages(index, control, row, turn);
        } else if (heads.isEmpty() == (index.size() == 0) || LargeCollections.isPastDeadline(control, turn.nowMillis)) {
            return true;
        } else if (lacksHeader && !index.hasWholeWrites(clock)) {
            // The string's header may still arrive. A head without a header would make the sweep delete the pages.
            return false;
        } else if (heads.isEmpty() && !isFirstLook && clock.equals(clock.base())) {
            write(key, row, turn, edit -> edit.head(kind, clock, LargeCollections.deadlineMillis(control)));
        } else if (!heads.isEmpty() && isDue(heads, turn) && clock.containsAll(LargeCollections.clocksOf(heads))) {
            write(key, row, turn, edit -> edit.removeHeads(kind));
        }
        return false;
    }

    /** Deletes the pages of a string that was replaced. Pages of a later string can be here already, and they stay. */
    private void clearPages(ElementIndex index, Row control, Row row, Turn turn) {
        List<Leaf> heads = LargeCollections.heads(row, Kind.STRING);
        DotSet seen = LargeCollections.seenBy(heads);
        if (isDue(heads, turn) && ports.rows().clock().containsAll(seen)) {
            write(
                    index.control(),
                    control,
                    turn,
                    edit -> edit.clearMark(seen.union(LargeCollections.cleared(control))));
            write(index.keys().owner(), row, turn, edit -> edit.removeHeads(Kind.STRING));
        }
    }

    private static boolean isDue(List<Leaf> leaves, Turn turn) {
        Leaf newest = Collections.min(leaves, Leaf.NEWEST_FIRST);
        boolean isDeadline = newest.payload().isEmpty();
        long sinceMillis = isDeadline ? newest.expiresMillis() : newest.time().millis();
        return newest.dot().actor().node() == turn.own.node()
                || Math.abs(turn.nowMillis - sinceMillis) > TAKE_OVER_MILLIS;
    }

    private void write(Key key, Row before, Turn turn, Consumer<RowEdit> change) {
        ports.write(turn.own, key, before, turn.nowMillis, change);
    }
}
