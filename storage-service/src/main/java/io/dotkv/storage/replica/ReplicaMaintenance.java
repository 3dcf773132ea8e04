package io.dotkv.storage.replica;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Retirements;
import io.dotkv.storage.api.Isolation;
import io.dotkv.storage.api.Vote;
import io.dotkv.storage.api.feed.FeedPosition;
import io.dotkv.storage.expiry.ExpirySweep;
import io.dotkv.storage.expiry.Passed;
import io.dotkv.storage.feed.history.HistorySweep;
import io.dotkv.storage.replica.pull.CatchUp;
import io.dotkv.storage.replica.store.EventLog;
import io.dotkv.storage.replica.write.ChangedKeys;
import io.dotkv.storage.replica.write.RowWriter;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The periodic work of a replica: it removes metadata that is no longer needed, and retires actors as agreed.
 *
 * <p>One thread, the shard's, where nothing else is said.
 */
public final class ReplicaMaintenance {
    /** Records leave by ranges, and each range is a burden to the engine until it is compacted. */
    private static final int MANY_RECORDS = 1024;

    private static final int MANY_RESIDUALS = 1000;

    /** A replica is quiet when it has had no new event for so long. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(20);

    /** The log is kept for so long after a consumer has read it, up to its limit. */
    private static final long WATCHED_NANOS = TimeUnit.HOURS.toNanos(1);

    private final RowWriter rows;
    private final ActorRetirement retirement;
    private final EventLog log;
    private final CatchUp catchUp;
    private final Sweeps sweeps;
    private final PeerProgress peers;
    private final DuplicateWrites duplicates;
    private final ReplicaRest rest = new ReplicaRest();
    private @Nullable ReplicaView lastView;
    private @Nullable Agreed lastAgreed;
    private DotSet lastClock = DotSet.EMPTY;
    private long lastClockNanos;
    private volatile boolean watched;
    private volatile Isolation isolation = Isolation.NONE;
    private long watchedNanos;
    private boolean isLogHeld;
    private volatile Agreed agreed = new Agreed(Retirements.NONE, null);

    /** What the cluster has agreed on about retired actors, and who writes here, once that is known. */
    private record Agreed(Retirements retirements, @Nullable Actor own) {}

    /** What removes data that is too old, and history that is too large. */
    record Sweeps(ExpirySweep expiry, HistorySweep history) {}

    ReplicaMaintenance(RowWriter rows, ActorRetirement retirement, CatchUp catchUp, Sweeps sweeps, PeerProgress peers) {
        this.peers = peers;
        this.sweeps = sweeps;
        this.rows = rows;
        this.retirement = retirement;
        this.log = rows.log();
        this.catchUp = catchUp;
        this.duplicates = new DuplicateWrites(rows, sweeps.expiry.history());
    }

    /**
     * Whether the replica's jobs may have something to do in this second. Called once for each second.
     *
     * @param view what readers see now, which is another object after each batch
     */
    @SuppressWarnings("ReferenceEquality")
    public boolean isDue(ReplicaView view, long nowNanos, long wallMillis) {
        Agreed now = agreed;
        if (view != lastView
                || now != lastAgreed
                || !now.retirements().pending().isEmpty()) {
            lastView = view;
            lastAgreed = now;
            rest.interrupt();
        }
        boolean hasReport = peers.takeReport();
        return rest.takesVisit(hasReport || sweeps.expiry.index().mayHaveMarkUpTo(wallMillis), nowNanos);
    }

    /** A job has found work here, and may have more in the next seconds. */
    public void foundWork() {
        rest.interrupt();
    }

    /** Which rows have changed lately. Any thread. */
    public ChangedKeys changedKeys() {
        return rows.staging().changedKeys();
    }

    /**
     * Stages what the clock allows to be forgotten of residual contexts, for up to so many rows. Damaged rows are
     * skipped, because their readers report them.
     *
     * @return how many rows it looked at
     */
    public int strip(int limit) {
        // The rows of a copy are stripped once, at its end. So are the rows of any answer, if they are many.
        boolean areMany = rows.residualCount() > MANY_RESIDUALS;
        boolean isCopying =
                (!catchUp.isVoting() || areMany) && rows.answers().resumePoint().isPresent();
        boolean isTooEarly = isCopying || (areMany && rows.isWithinAnswer());
        return rows.staging().isEmpty() && !isTooEarly ? rows.strip(limit) : 0;
    }

    /**
     * What the cluster has agreed on about retired actors. Any thread; {@link #retire} acts on it.
     *
     * @param own who writes here; null while there is no boot
     */
    public void agreed(Retirements retirements, @Nullable Actor own) {
        agreed = new Agreed(retirements, own);
    }

    /** What the other replicas of the partition have. Any thread. */
    public PeerProgress peers() {
        return peers;
    }

    /**
     * Stages the dropping of log records that nobody will ask for, when they are many, or the replica is quiet. An
     * event that all peers have will not be asked for any more, and nothing depends on that being true.
     */
    public void prune(long nowNanos) {
        holdLog(nowNanos);
        if (!rows.staging().isEmpty() || isLogHeld) {
            return;
        }
        DotSet clock = log.clock();
        if (!clock.equals(lastClock)) {
            lastClock = clock;
            lastClockNanos = nowNanos;
        }
        boolean isQuiet = nowNanos - lastClockNanos >= QUIET_NANOS;
        if (log.size() > 0 && (isQuiet || log.size() >= MANY_RECORDS)) {
            // A consumer that comes from another replica needs the events of the last seconds.
            DotSet confirmed =
                    peers.confirmed(clock.intersect(peers.oldestSample().orElse(clock)));
            if (isQuiet || log.recorded(confirmed).size() >= MANY_RECORDS) {
                log.prune(confirmed);
            }
        }
    }

    /**
     * Stages the next step in the retirement of actors: promises; and when all replicas had promised, the floor,
     * together with new writes of the rows that show what discarded events did. Damaged rows are left to whoever mends
     * them.
     */
    public void retire(long nowNanos, long wallMillis) {
        Agreed now = agreed;
        if (isAtRest()) {
            retirement.retire(now.retirements(), now.own(), nowNanos, wallMillis);
        }
    }

    /**
     * Whether an actor is retired or being retired: a later process has the name of its node, and this one
     * must issue no more dots.
     */
    public boolean isRetired(Actor own) {
        return retirement.isRetired(own);
    }

    /** Drops what is remembered of writes when it is old. */
    public void forgetOldWrites(long nowNanos) {
        Actor own = agreed.own();
        rows.writes().keepLongKeysOf(own == null ? 0 : own.node());
        if (rows.staging().isEmpty() && rows.writes().isEmpty() && rows.writes().age(nowNanos)) {
            rows.writeIds().forget();
        }
    }

    /** Stages the removal or cancelling of the surplus attempts of retried writes. */
    public void settleDuplicates(long wallMillis) {
        Actor own = agreed.own();
        if (own != null && rows.staging().isEmpty() && catchUp.vote() != Vote.NONE) {
            duplicates.settle(own, wallMillis);
        }
    }

    /** Stages the cancels that the changes of this batch call for. Both then become durable together. */
    void cancelClearedShares() {
        Actor own = sweepingActor();
        if (own != null) {
            sweeps.expiry.collections().cancelClearedShares(own);
        }
    }

    /** Makes the next flush write the whole clock, so that the next start has no log to read. */
    public void checkpoint() {
        log.checkpoint();
    }

    /**
     * Stages the removal of excess history, for about so many rows. Returns how many it looked at.
     *
     * @param onDamage is told of the damaged rows that it meets, since nobody else may ever read them
     */
    public int trimHistory(int limit, Consumer<Key> onDamage) {
        Actor own = sweepingActor();
        return own != null && isAtRest()
                ? sweeps.history.sweep(own, events -> peers.confirmed(events).containsAll(events), limit, onDamage)
                : 0;
    }

    /**
     * Stages the removal of expired values, for about so many rows. Returns how many it looked at.
     *
     * @param onDamage is told of the damaged rows that it meets, since nobody else may ever read them
     */
    public int expire(long wallMillis, int limit, Consumer<Key> onDamage) {
        Actor own = sweepingActor();
        if (own == null) {
            return 0;
        }
        Isolation known = isolation;
        long everywhere = peers.passedEverywhere(wallMillis, rows.clock());
        Passed passed = new Passed(
                everywhere,
                known.untilMillis() > everywhere ? peers.passedMillis(wallMillis, rows.clock(), known::areOutside) : 0,
                known);
        return sweeps.expiry.sweep(own, wallMillis, passed, limit, onDamage);
    }

    private boolean isAtRest() {
        return rows.staging().isEmpty() && !rows.staging().rollbackLog().hasOpenPrograms();
    }

    /** Who issues the events of a sweep; null while this replica must not sweep. */
    private @Nullable Actor sweepingActor() {
        Actor own = agreed.own();
        return own == null || catchUp.vote() == Vote.NONE || isRetired(own) ? null : own;
    }

    /** This node and some others have been cut off from the rest. Any thread. */
    public void isolated(Isolation newest) {
        isolation = newest;
    }

    /** A consumer reads the log. Any thread. */
    public void watched() {
        watched = true;
    }

    /** Holds the log for consumers, or ends that. */
    private void holdLog(long nowNanos) {
        if (watched) {
            watched = false;
            watchedNanos = nowNanos;
            isLogHeld = true;
        }
        isLogHeld &= nowNanos - watchedNanos < WATCHED_NANOS;
    }

    /**
     * The events of a consumer, with the floors of recently retired actors of which it has exactly what stays. Any
     * thread.
     */
    public DotSet withFloors(FeedPosition position) {
        return retirement.withFloors(position);
    }
}
