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
import io.dotkv.storage.replica.write.EmptyDatabases;
import io.dotkv.storage.replica.write.RowWriter;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The periodic work of a replica: it removes metadata that is no longer needed, and retires actors as agreed.
 *
 * <p>One thread, the shard's, unless a method says otherwise.
 */
public final class ReplicaMaintenance {
    /**
     * A busy replica prunes its log only when this many records can go. Records are deleted by ranges, and each deleted
     * range slows the engine until it is compacted.
     */
    private static final int MANY_RECORDS = 1024;

    private static final int MANY_RESIDUALS = 1000;

    /** A replica is quiet when it has had no new event for this long. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(20);

    /** The log is not pruned for this long after a consumer of a feed has read it, unless the log exceeds its limit. */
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
    private BooleanSupplier mayLackRenewal = () -> false;
    private Supplier<DotSet> unapplied = () -> DotSet.EMPTY;
    private volatile boolean watched;
    private volatile Isolation isolation = Isolation.NONE;
    private long watchedNanos;
    private boolean isLogHeld;
    private volatile Agreed agreed = new Agreed(Retirements.NONE, null);

    /**
     * What the cluster has agreed on about retired actors, and the actor of this process. {@code own} is null while
     * this process has no boot.
     */
    private record Agreed(Retirements retirements, @Nullable Actor own) {}

    /** The sweeps that remove expired data, and old versions of keys when their history is too large. */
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
     * Whether the shard's background jobs, such as pruning and expiry, should visit this replica in this second. They
     * visit a replica each second while it is in use, and for a while afterwards. They visit an idle one when a peer
     * has reported its clock, when a row may have expired, and otherwise only now and then. Called once for each
     * second.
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

    /** Notes that a job has found work here, and may have more in the next seconds. */
    public void foundWork() {
        rest.interrupt();
    }

    /** Which rows have changed lately. Any thread. */
    public ChangedKeys changedKeys() {
        return rows.staging().changedKeys();
    }

    /** Any thread. */
    public EmptyDatabases emptyDatabases() {
        return rows.staging().emptyDatabases();
    }

    /** The keys that have pending pops. Any thread. */
    public List<Key> poppedQueues() {
        return rows.staging().pops().queues();
    }

    /**
     * Strips up to {@code limit} rows that have a residual, and stages the changes. Damaged rows are skipped, because
     * their readers report them.
     *
     * @return how many rows were looked at
     */
    public int strip(int limit) {
        // The rows of an answer to a pull keep a residual until the rest of that answer has come. Stripping them
        // meanwhile would write them again and again. So stripping waits for the end of a full answer (one is
        // unfinished while there is a resume point) if the replica does not vote yet. It waits for the end of any
        // answer if many rows have a residual.
        boolean areMany = rows.residualCount() > MANY_RESIDUALS;
        boolean isCopying =
                (!catchUp.isVoting() || areMany) && rows.answers().resumePoint().isPresent();
        boolean isTooEarly = isCopying || (areMany && rows.isWithinAnswer());
        return rows.staging().isEmpty() && !isTooEarly ? rows.strip(limit) : 0;
    }

    /** Sets what {@link #retire} acts on. {@code own} is null while this process has no boot. Any thread. */
    public void agreed(Retirements retirements, @Nullable Actor own) {
        agreed = new Agreed(retirements, own);
    }

    /** Any thread. */
    public PeerProgress peers() {
        return peers;
    }

    /**
     * Stages the pruning of the log records whose events all peers have, when these records are many or the replica is
     * quiet. No peer should ask for such an event again, and one that does gets a full answer. The log and the stamps
     * of watched keys also shrink to their {@linkplain SharedBudgets shares}.
     */
    public void prune(long nowNanos) {
        holdLog(nowNanos);
        log.fitShare();
        rows.staging().stamps().fitShare();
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
            // The oldest sample is the own clock of about 20 s ago. Newer events stay in the log, for a consumer of a
            // feed that switches here from another replica.
            DotSet confirmed =
                    peers.confirmed(clock.intersect(peers.oldestSample().orElse(clock)));
            if (isQuiet || log.recorded(confirmed).size() >= MANY_RECORDS) {
                log.prune(confirmed);
            }
        }
    }

    /**
     * Stages the next step in the retirement of actors. First this replica promises to accept no events of these actors
     * beyond those that all replicas have. When all replicas have promised, it adds the floor to its clock, and writes
     * again the rows that show effects of the excluded events. Damaged rows are skipped, and repaired elsewhere.
     */
    public void retire(long nowNanos, long wallMillis) {
        Agreed now = agreed;
        if (isAtRest()) {
            retirement.retire(now.retirements(), now.own(), unapplied.get(), nowNanos, wallMillis);
        }
    }

    /**
     * Sets who knows of the batches that are held and not applied.
     *
     * @param origins gives a dot of each of their actors, which must not be retired
     * @param areOld whether they may renew a value that seems to have expired
     */
    public void awaitBatches(Supplier<DotSet> origins, BooleanSupplier areOld) {
        mayLackRenewal = areOld;
        unapplied = origins;
    }

    /**
     * Whether an actor is retired or being retired. A later process then runs as the same node, and this process must
     * issue no more dots.
     */
    public boolean isRetired(Actor own) {
        return retirement.isRetired(own);
    }

    /** Drops the records of old write ids. */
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

    /**
     * Stages a cancel for each share that a clear mark has deleted, if this batch brings a later version of that share.
     * The later version still includes the deleted additions, so the cancel must become durable together with it.
     */
    void cancelClearedShares() {
        Actor own = sweepingActor();
        if (own != null) {
            sweeps.expiry.collections().cancelClearedShares(own);
        }
    }

    /**
     * Makes the next batch write the whole clock. A start rebuilds the clock from the last such copy and the log
     * records after it, so the next start has no log to read. This is not the checkpoint of a lane.
     */
    public void checkpoint() {
        log.checkpoint();
    }

    /**
     * Stages the removal of excess history, for about {@code limit} rows. Returns how many rows were looked at.
     *
     * @param onDamage is told of the damaged rows that the sweep finds, since nobody else may ever read them
     */
    public int trimHistory(int limit, Consumer<Key> onDamage) {
        Actor own = sweepingActor();
        return own != null && isAtRest()
                ? sweeps.history.sweep(own, events -> peers.confirmed(events).containsAll(events), limit, onDamage)
                : 0;
    }

    /**
     * Stages the removal of expired values, for about {@code limit} rows. Returns how many rows were looked at.
     *
     * @param onDamage is told of the damaged rows that the sweep finds, since nobody else may ever read them
     */
    public int expire(long wallMillis, int limit, Consumer<Key> onDamage) {
        Actor own = sweepingActor();
        if (own == null || mayLackRenewal.getAsBoolean()) {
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
        return rows.staging().isEmpty() && !rows.staging().rollbackLog().expectsUndo();
    }

    /** The actor that issues the events of a sweep; null while this replica must not sweep. */
    private @Nullable Actor sweepingActor() {
        Actor own = agreed.own();
        return own == null || catchUp.vote() == Vote.NONE || isRetired(own) ? null : own;
    }

    /** Notes that this node and some others have been cut off from the rest. Any thread. */
    public void isolated(Isolation newest) {
        isolation = newest;
    }

    /** Notes that a consumer of a feed reads the log. Any thread. */
    public void watched() {
        watched = true;
    }

    private void holdLog(long nowNanos) {
        if (watched) {
            watched = false;
            watchedNanos = nowNanos;
            isLogHeld = true;
        }
        isLogHeld &= nowNanos - watchedNanos < WATCHED_NANOS;
    }

    /**
     * The events that a consumer of a feed has seen, with the floors of recently retired actors where possible. The log
     * cannot supply a floor, so a consumer that lacks one gets all rows again. A floor is added if the consumer has
     * seen all events of these actors that the retirement has kept, and no others. Any thread.
     */
    public DotSet withFloors(FeedPosition position) {
        return retirement.withFloors(position);
    }
}
