package io.dotkv.storage.expiry;

import com.google.common.collect.Lists;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.KeyExpiry;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Marks;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.types.Cancels;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.collection.CollectionPorts;
import io.dotkv.storage.collection.CollectionSweep;
import io.dotkv.storage.feed.HistoryWriter;
import io.dotkv.storage.hold.Holders;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.DueLeaves;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.replica.store.ExpiryIndex;
import io.dotkv.storage.replica.write.RowWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/**
 * Removes the leaves of a replica that have expired. The removal usually needs no event, and leaves no tombstone: every
 * replica removes these leaves by itself, and its clock still covers their dots. An event is needed if the key keeps a
 * history of versions.
 *
 * <p>An event is also needed if replicas could remove different leaves. Each leaf stores an expiry, but a Redis key has
 * only one, normally the one that was set last. Suppose that {@code EXPIRE} gives a hash an expiry while a concurrent
 * {@code HSET} adds a field without one. A replica that has both writes removes the field when the key expires. A
 * replica that lacks the {@code EXPIRE} keeps the field. So the sweep writes an event if a leaf goes before its stored
 * expiry, or stays with another expiry than the stored one.
 *
 * <p>Strict keys expire by a proposal, so the sweep only queues their rows. A <i>mark</i> here is an entry of the
 * {@link ExpiryIndex}, which says when a row is due.
 *
 * <p>One thread, the shard's; {@link #takeDueGroups} from any.
 */
public final class ExpirySweep {
    private static final long RETRY_MILLIS = 5_000;
    private static final long LONGEST_WAIT_MILLIS = 3_600_000;
    private static final int MOST_GROUPS = 256;
    private static final int MANY_ROWS = 1_000;

    /** A row counts as one more row of the limit for each this many bytes, because a batch holds its rows in memory. */
    private static final int ROW_BYTES = 4 << 10;

    private final RowWriter rows;
    private final CollectionPorts.Peers peers;
    private final HistoryWriter history;

    private final CollectionSweep collections;
    private final ExpiryIndex index;
    private final ExpiryNotices notices;
    private final Runnable reclaim;
    private final BlockingQueue<Key> dueGroups = new LinkedBlockingQueue<>(MOST_GROUPS);
    private Consumer<List<Key>> readAhead = _ -> {};
    private long removed;
    private int spent;
    private final LongAdder expiredRows = new LongAdder();

    /** All removals that were due before this wall time are done; 0 while the index has no marks. */
    private volatile long sweptMillis;

    /** Whether the last sweep has found the index empty, so that all present marks were made after that sweep. */
    private boolean wasEmpty;

    public ExpirySweep(CollectionPorts ports, Engine engine, EngineKeys keys) {
        this.rows = ports.rows();
        this.peers = ports.peers();
        this.history = ports.history();

        this.collections = new CollectionSweep(ports);
        this.index = new ExpiryIndex(keys, engine);
        this.notices = new ExpiryNotices(ports, index, engine, keys);
        this.reclaim = () -> engine.reclaim(keys.start(), keys.start());
    }

    /** Sets who is told of the rows that a step is about to read. Call this before anybody uses the replica. */
    public void readAheadBy(Consumer<List<Key>> fetcher) {
        readAhead = fetcher;
    }

    public HistoryWriter history() {
        return history;
    }

    public CollectionSweep collections() {
        return collections;
    }

    public ExpiryIndex index() {
        return index;
    }

    public ExpiryNotices notices() {
        return notices;
    }

    /** The number of rows, other than internal ones, from which the sweep has removed expired values. Any thread. */
    public long expiredRows() {
        return expiredRows.sum();
    }

    /** An upper bound of how long the oldest pending removal has been due. Any thread. */
    public long lagMillis(long nowMillis) {
        long swept = sweptMillis;
        return swept == 0 ? 0 : Math.max(0, nowMillis - swept);
    }

    /** Moves up to {@code limit} due rows of strict keys from the queue to a list. */
    public void takeDueGroups(List<Key> into, int limit) {
        dueGroups.drainTo(into, limit);
    }

    /**
     * Stages the removals that are due, for up to {@code limit} rows. Returns how many rows it has looked at.
     *
     * @param passed two wall times up to which expired leaves may be removed. {@code everywhereMillis} holds for all
     *     leaves. The wall clocks of this replica and of a majority of the replicas in each region have shown that
     *     time, and this replica has all events that those majorities had then. So it knows each renewal that a quorum
     *     had stored by then. {@code insideMillis} is found in the same way, but ignores the regions from which this
     *     one is cut off, so it can be later. It holds only for leaves that were written on this side during the cut.
     *     The ignored regions cannot have received those leaves, and so cannot have renewed them. A leaf that changes a
     *     string, as for {@code APPEND}, counts as written when that string was created.
     */
    public int sweep(Actor own, long nowMillis, Passed passed, int limit, Consumer<Key> onDamage) {
        long passedMillis = passed.insideMillis();
        // While rows keep expiring, their deletes cause compactions. After the last rows, the engine has to be told.
        // It gets an empty range, since the other keys of the partition live on.
        if (removed >= MANY_ROWS && index.isEmpty()) {
            removed = 0;
            reclaim.run();
        }
        List<ExpiryIndex.Mark> marks;
        try {
            marks = index.take(passedMillis, limit);
        } catch (DamagedDataException e) {
            // The engine has noted the damage, and is rebuilt at the next start.
            return 0;
        }
        // This bound keeps lagMillis() from overstating the lag. A new mark can have a time that is long past, for
        // example to have its row looked at at once. But it has been waiting only since it was made.
        long earliestMillis = wasEmpty ? passedMillis : sweptMillis;
        wasEmpty = marks.isEmpty() && index.isEmpty();
        if (!index.isChanged() && marks.size() < limit) {
            sweptMillis = index.isEmpty() ? 0 : passedMillis;
        }
        readAhead.accept(Lists.transform(marks, ExpiryIndex.Mark::key));
        spent = 0;
        for (ExpiryIndex.Mark mark : marks) {
            boolean isUndated = earliestMillis == 0 && mark.millis() <= CollectionSweep.AT_ONCE;
            sweptMillis = isUndated ? passedMillis : Math.max(earliestMillis, mark.millis());
            if (spent >= limit) {
                index.putBack(mark);
                break;
            } else if (!Holders.mayRewrite(rows.holds(), mark.key())) {
                index.putBack(mark);
                continue;
            }
            spent++;
            long againMillis;
            try {
                ElementRows collection = ElementRows.of(mark.key());
                if (passedMillis > passed.everywhereMillis()
                        && mark.millis() != ExpiryIndex.RESTATE
                        && passed.keeps(rows.row(mark.key()))) {
                    againMillis = later(ExpiryIndex.dueMillis(mark.key(), rows.row(mark.key())), passedMillis);
                } else if (collection != null && collection.isControl(mark.key())) {
                    CollectionSweep.Progress progress = collections.step(
                            collection,
                            mark.millis(),
                            new CollectionSweep.Turn(own, nowMillis, passedMillis, limit, onDamage));
                    spent += progress.rows();
                    removed += progress.rows();
                    againMillis = progress.againMillis();
                } else if (mark.millis() == ExpiryIndex.RESTATE && !KeySpace.isGroup(mark.key())) {
                    againMillis = restate(own, mark.key(), nowMillis);
                } else {
                    againMillis =
                            expire(mark.key(), new CollectionSweep.Turn(own, nowMillis, passedMillis, limit, onDamage));
                }
            } catch (DamagedRowException e) {
                onDamage.accept(e.key());
                againMillis = passedMillis + RETRY_MILLIS;
            } catch (DamagedDataException e) {
                againMillis = passedMillis + RETRY_MILLIS;
            }
            index.move(mark.key(), mark.millis(), againMillis);
        }
        return spent;
    }

    /**
     * Writes a row again as an event, so that the other replicas learn which leaves it has lost. A row gets a mark with
     * the time {@link ExpiryIndex#RESTATE} for this in two cases. This replica may have missed a renewal and removed
     * the leaf at its old expiry, while other replicas keep the leaf. Or the row has cancels that are no longer needed,
     * which are dropped, or that would expire before their shares, which are written anew.
     *
     * <p>For a key that keeps a history of versions, each removal has been an event already, so its row is written only
     * if its cancels change.
     */
    private long restate(Actor own, Key key, long nowMillis) throws DamagedRowException {
        Row row = rows.row(key);
        spent += (int) (row.weightBytes() / ROW_BYTES);
        List<Leaf> needed = Cancels.tidied(row.leaves(), history.next(own, key));
        if (!history.keeps(key) || !needed.equals(row.leaves())) {
            history.rewrite(own, key, row, needed, nowMillis, false);
        }
        return 0;
    }

    /**
     * Removes the expired leaves of a row. Returns when to look at the row again, or 0 if that is not needed or the
     * change of the row has set its own mark.
     */
    private long expire(Key key, CollectionSweep.Turn turn) throws DamagedRowException {
        long passedMillis = turn.passedMillis();
        Row row = rows.row(key);
        spent += (int) (row.weightBytes() / ROW_BYTES);
        long dueMillis = ExpiryIndex.dueMillis(key, row);
        if (dueMillis == 0 || dueMillis > passedMillis) {
            // The row is not due, and normally has another mark for the time when it is. A row that was written in
            // format 4 of the data folder may have none. That format gave a row only one mark, for the earliest expiry
            // stored in its leaves. But a leaf can now stay beyond its stored expiry, for example while another attempt
            // of the same write lives. So a row with several leaves gets a new mark for the time when it is due.
            //
            // So does a row that readers see differently from how it is stored, because its stored expiries may not
            // tell when it is due. Readers do not see removal marks, the values that those hide, expiry marks, or
            // cancels without a share. They also see the expiry of a Redis key in leaves that store another one.
            return row.leaves().size() > 1 || !row.shown().equals(row) ? dueMillis : 0;
        }
        if (KeySpace.isGroup(key)) {
            var _ = dueGroups.offer(key);
            return passedMillis + Math.max(RETRY_MILLIS, passedMillis - dueMillis);
        }
        if (!Holders.mayExpire(rows.holds(), key)) {
            return passedMillis + RETRY_MILLIS;
        }
        Row after = removeDue(key, row, turn);
        long stillDueMillis = ExpiryIndex.dueMillis(key, after);
        return stillDueMillis != 0 && stillDueMillis <= passedMillis ? later(stillDueMillis, passedMillis) : 0;
    }

    /**
     * Removes the leaves that are due, and returns the resulting row. Due leaves stay in the row while a peer has yet
     * to see the write of the key's expiry, or a reset.
     */
    private Row removeDue(Key key, Row row, CollectionSweep.Turn turn) throws DamagedRowException {
        long endMillis = turn.passedMillis() - ExpiryIndex.GRACE_MILLIS;
        DueLeaves due = new DueLeaves(row);
        List<Leaf> remaining = due.remainingAt(endMillis, this::isOver);
        boolean needsEvent = due.needsEvent(remaining, endMillis);
        Leaf setter = KeyExpiry.setterIn(row.leaves());
        // The setter is the leaf whose write has set the expiry of the key. If it went before a peer had seen it, that
        // peer would keep using the key, which would then never expire. So the row stays as it is for now.
        if (setter != null
                && (needsEvent || Marks.isExpiry(setter))
                && !remaining.contains(setter)
                && !peers.haveSeen(KeyExpiry.stampOf(setter).dot())) {
            return row;
        }
        List<Leaf> ended = due.endedAt(endMillis);
        collections.clearEnded(key, row, ended, turn);
        if (key.isInternal()) {
            List<Leaf> going = new ArrayList<>(row.leaves());
            going.removeAll(remaining);
            collections.removeLosers(key, new Row(going, row.context()), turn);
        }
        if (needsEvent || (history.keeps(key) && !ended.isEmpty())) {
            List<Leaf> renewed = due.renewed(remaining, history.next(turn.own(), key));
            history.rewrite(turn.own(), key, row, renewed, turn.nowMillis(), !ended.isEmpty());
            remaining = renewed;
        } else {
            rows.staging().change(key, row, new Row(remaining, row.context()));
        }
        removed += remaining.size() < row.leaves().size() ? 1 : 0;
        expiredRows.add(key.isInternal() || ended.isEmpty() ? 0 : 1);
        return new Row(remaining, row.context());
    }

    /**
     * Whether the share that a reset has removed is final, which means that its actor can add to it no more. That holds
     * if the actor is retired, or its node has seen the reset. Until then the reset's cancel must stay, because a
     * further addition would continue the share, and bring back the sum that was removed.
     *
     * @param reset the cancel that the reset has written
     */
    private boolean isOver(Leaf reset) {
        Dot share = Cancels.shareOf(reset);
        return rows.clock().wholeBoots().contains(share)
                || peers.hasSeen(share.actor().node(), reset.dot());
    }

    /**
     * When to look again at a row that waits for other replicas. The pause grows with the time that the row has waited.
     * A jump of the wall clock could inflate that time, so it is capped at the longest silence of a peer.
     */
    private long later(long dueMillis, long passedMillis) {
        long waitedMillis = Math.min(passedMillis - dueMillis, peers.silenceMillis());
        return passedMillis + Math.clamp(waitedMillis, RETRY_MILLIS, LONGEST_WAIT_MILLIS);
    }
}
