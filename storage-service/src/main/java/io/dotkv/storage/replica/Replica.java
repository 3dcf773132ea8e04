package io.dotkv.storage.replica;

import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.RowListener;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.collection.CollectionPorts;
import io.dotkv.storage.collection.CommandRunner;
import io.dotkv.storage.collection.ElementIndexes;
import io.dotkv.storage.expiry.ExpirySweep;
import io.dotkv.storage.feed.HistoryWriter;
import io.dotkv.storage.feed.history.HistorySweep;
import io.dotkv.storage.hold.Holds;
import io.dotkv.storage.replica.pull.CatchUp;
import io.dotkv.storage.replica.pull.FullAnswers;
import io.dotkv.storage.replica.pull.PullTaker;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.DueGroups;
import io.dotkv.storage.replica.store.EventLog;
import io.dotkv.storage.replica.store.PartitionStore;
import io.dotkv.storage.replica.store.PlacementRecord;
import io.dotkv.storage.replica.store.RetiredActors;
import io.dotkv.storage.replica.write.ChangeNotices;
import io.dotkv.storage.replica.write.FarConflictCheck;
import io.dotkv.storage.replica.write.FarConflictTally;
import io.dotkv.storage.replica.write.HotRowTable;
import io.dotkv.storage.replica.write.HotRows;
import io.dotkv.storage.replica.write.RollbackLog;
import io.dotkv.storage.replica.write.RowChange;
import io.dotkv.storage.replica.write.RowWriter;
import io.dotkv.storage.replica.write.SiblingCount;
import io.dotkv.storage.replica.write.Staging;
import io.dotkv.storage.strict.GroupProposer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The replica of one partition: a map from keys to rows, with one clock.
 *
 * <p>Changes are staged in memory and written by {@link #flush}, many in one atomic batch: rows, the log records of
 * their events, and through these records the additions to the clock. Nothing is shown to readers before it is durable.
 * Readers use a {@link ReplicaView}, which pairs the clock with the rows that belong to it.
 *
 * <p>Invariants: A dot enters the clock only in the batch in which its delta enters the rows. Every dot of the clock is
 * in the log or pruned. The dot of every leaf is in the clock. What an event has replaced stays covered for ever, by
 * the row's residual context or by the base of the clock.
 *
 * <p>Source: Gonçalves et al., <i>DottedDB</i>, SRDS 2017. This class differs from the paper in three ways. All
 * replicas hold all keys of the partition, so whole clocks are exchanged. The replica remembers which events it has
 * pruned from the log, so pruning is always safe. Rows, log and clock change in one batch.
 *
 * <p>One thread, the shard's; {@link #read} and {@link #reading()} from any.
 */
public final class Replica {
    private final PartitionId partition;
    private final PartitionStore store;
    private final EventLog log;
    private final CatchUp catchUp;
    private final RetiredActors retired;
    private final RowWriter rows;
    private final LocalWrites localWrites;
    private final ReplicatedWrites replicatedWrites;
    private final ReplicaMaintenance maintenance;
    private final ReplicaSettings settings;
    private final Life life;
    private final ExpirySweep expiry;
    private final DurableParts parts;
    private final GroupProposer proposer;
    private final ReplicaFence fence;
    private final ElementIndexes indexes;
    private final ReplicaMemory memory;
    private final CommandRunner commands;
    private final ReadView readers;
    private final Rollback rollback;
    private final EpochAcceptor epochs = new EpochAcceptor();
    private volatile HomeTerm homeTerm = HomeTerm.NONE;
    private volatile long sinceVersion = Long.MAX_VALUE;
    private volatile boolean abandoned;
    private volatile boolean forgotten;
    private volatile boolean clearable;
    private boolean mustSync;

    /**
     * The state of a replica in the present run of its process.
     *
     * @param name identifies the replica to its peers during this run
     * @param placement the versions of the layout that the replica knows
     */
    record Life(String name, CatchUp catchUp, PlacementRecord placement) {}

    /** Loads the replica from the engine, where {@link ReplicaStart} has prepared it. */
    Replica(PartitionStore store, Engine engine, Life life, ReplicaSettings settings, HotRowTable table) {
        this.partition = store.partition();
        this.store = store;
        this.life = life;
        this.catchUp = life.catchUp();
        this.settings = settings;
        this.log = new EventLog(store, engine, settings.logRetention());
        log.share(settings.logBudget());
        this.retired = new RetiredActors(partition, store, engine);
        this.rows = new RowWriter(engine, store, log, retired, new HotRows(table));
        FullAnswers answers = rows.answers();
        HistoryWriter history = new HistoryWriter(partition, rows, settings.history());

        PeerProgress peers = new PeerProgress();
        this.indexes = new ElementIndexes(rows, engine, store.keys());
        rows.staging().listen(indexes);
        this.memory = new ReplicaMemory(rows, indexes, settings.summaryBytes());
        CollectionPorts collections = new CollectionPorts(rows, indexes, history, peers);
        ActorRetirement retirement = new ActorRetirement(partition, collections, retired, log);
        PullTaker pulls = new PullTaker(rows, log, catchUp, retired, answers);
        this.replicatedWrites = new ReplicatedWrites(collections, retirement, pulls, engine, settings.rangeBytes());
        this.commands = new CommandRunner(collections, settings.keyLimits());
        this.expiry = new ExpirySweep(collections, engine, store.keys());
        rows.staging().preview(expiry.notices());
        this.proposer = new GroupProposer(rows);
        this.fence = new ReplicaFence(life.name(), proposer.promise());
        HistorySweep excess =
                new HistorySweep(store, engine, rows, settings.history().partitionBytes());
        this.maintenance =
                new ReplicaMaintenance(rows, retirement, catchUp, new ReplicaMaintenance.Sweeps(expiry, excess), peers);
        this.localWrites = new LocalWrites(collections, settings.keyLimits());
        this.parts = new DurableParts(
                rows, expiry, new DurableParts.RareParts(indexes, answers, rows.writeIds(), retired, life));
        this.rollback = new Rollback(rows, indexes, engine);
        this.readers = new ReadView(engine, store, present());
    }

    /**
     * Undoes the atomic programs that an earlier process has left <i>open</i>: they have written, but were neither
     * committed nor undone. Call this before anybody uses the replica.
     */
    void recover(Engine engine) {
        rollback.recover(() -> {
            Engine.Batch batch = new Engine.Batch();
            if (flush(batch)) {
                engine.write(batch, true);
                written();
            }
        });
    }

    public Holds holds() {
        return rows.holds();
    }

    public ReplicaSettings settings() {
        return settings;
    }

    public PartitionId partition() {
        return partition;
    }

    public CatchUp catchUp() {
        return catchUp;
    }

    /**
     * Stops the replica from taking changes, so that its data in the engine can be cleared. Returns false while a
     * change is staged or a program is open. Readers see an empty replica before anything is cleared, because under the
     * old clock an absent row would look deleted.
     */
    public boolean abandon() {
        if (isAtRest()) {
            // This flag is set first, so that a reader in progress finds out that the rows may be gone.
            forgotten = true;
            readers.show(ReplicaView.NOTHING);
            abandoned = true;
            clearable = true;
            memory.forgetRows();
        }
        return abandoned;
    }

    private boolean isAtRest() {
        return rows.staging().isEmpty() && !rollbackLog().hasOpenPrograms();
    }

    /** Whether the rows may be gone. A reader that sees true must discard what it has read. Any thread. */
    public boolean knowsNothing() {
        return forgotten;
    }

    /** Whether readers see an empty replica, so that its data in the engine can be cleared. Any thread. */
    public boolean isClearable() {
        return clearable;
    }

    /**
     * Stops the replica from taking changes and from voting. Returns false while a change is staged or a program is
     * open. Other replicas can still pull from this one.
     */
    public boolean release() {
        if (isAtRest() && !abandoned) {
            abandoned = true;
            readers.show(present().withoutVote());
            memory.forgetRows();
        }
        return abandoned;
    }

    /** Whether the replica takes no change any more. Any thread. */
    public boolean isAbandoned() {
        return abandoned;
    }

    /**
     * The present row of a key, with its context filled. Any thread; never waits for the shard.
     *
     * @param cachedOnly whether to answer null rather than read the disk
     */
    public @Nullable Row read(Key key, boolean cachedOnly) throws DamagedRowException {
        return readers.read(key, cachedOnly);
    }

    /** What readers may see now. Any thread. */
    public ReplicaView reading() {
        return readers.now();
    }

    /** What readers are to see while nothing is staged. */
    ReplicaView present() {
        return ReplicaView.of(
                log, catchUp.vote(), retired, rows, life.placement().known());
    }

    /** The durable clock, with what else a peer needs to know for a pull. Any thread. */
    public PartitionClock partitionClock() {
        return fence.clockOf(this);
    }

    /**
     * Sets the version of the agreed state in which the process got its boot; negative if it has no boot yet. Any
     * thread.
     */
    public void bootedIn(long epoch) {
        fence.bootedIn(epoch);
    }

    public ReplicaFence fencing() {
        return fence;
    }

    /**
     * The {@linkplain Confirmation#fence fence} with which this replica confirms a write. Read it only when the write
     * is durable. This replica raises its fence before it takes a snapshot for a replica that catches up. So either
     * that snapshot has the write, or the confirmation has the raised fence. Any thread.
     */
    public long fence() {
        return fence.present();
    }

    /** Any thread. */
    public EpochAcceptor epochs() {
        return epochs;
    }

    /** Any thread. */
    public HomeTerm homeTerm() {
        return homeTerm;
    }

    public void open(HomeTerm term) {
        homeTerm = term;
    }

    /** Whether no other home has run commands since the last recovery of this one, with this number. Any thread. */
    public boolean hasRecovered(int own, Clock clock) {
        // An inherited epoch is not enough: a home that was cut off inherits its own when it is elected again.
        HomeEpoch epoch = homeTerm.epoch();
        return epoch.equals(epochs.promised()) && epochs.gateFor(epoch, own, clock) != EpochAcceptor.Gate.CLOSED;
    }

    /** The first version of the agreed state in which this process is known to have had the replica. Any thread. */
    public long sinceVersion() {
        return sinceVersion;
    }

    public synchronized void assignedIn(long version) {
        sinceVersion = fence.isBootRecorded() ? Math.min(sinceVersion, version) : sinceVersion;
    }

    public GroupProposer proposer() {
        return proposer;
    }

    /** The rows of strict keys in which something expires within two seconds, or has just expired. */
    public DueGroups dueGroups() {
        return expiry.index().groups();
    }

    /**
     * Forgets old receipts, and answers the calls that have waited too long for a change of strict keys. It also runs
     * the timers of the fence: after a boot that the cluster register has not recorded, the fence is unknown for a
     * while.
     */
    public void maintainGroups(Clock clock) {
        fence.tick(clock.monotonicNanos());
        proposer.forgetOldReceipts(clock);
        proposer.waits().endDue(clock.monotonicNanos());
    }

    public ExpirySweep expiry() {
        return expiry;
    }

    /**
     * Sets how many replicas divide the memory for write ids and for summaries of rows. A <i>summary</i> has the dot,
     * time and expiry of a row's only value, so that a put need not read the row. Any thread.
     */
    public void shareMemory(int replicas) {
        memory.share(replicas);
    }

    ReplicaMemory memory() {
        return memory;
    }

    HotRows hotRows() {
        return rows.hotRows();
    }

    /** Whether the replica remembers ranges of removed elements, so that reads of collections can skip them. */
    public boolean hasGaps() {
        return indexes.hasGaps();
    }

    /**
     * Limits the memory for the ranges of removed elements. {@code shares} is the number of replicas of the shard,
     * divided by the number of those that {@linkplain #hasGaps have such ranges}. A replica with ranges gets that many
     * shares of the memory, and so uses what the others do not need.
     */
    public void shareGapMemory(int shares) {
        memory.shareGaps(shares);
    }

    /** Any thread. */
    public SiblingCount siblings() {
        return rows.siblings();
    }

    /** Has conflicts between regions counted. Call this before anybody uses the replica. */
    public void countConflictsIn(FarConflictTally tally) {
        rows.watch(new FarConflictCheck(maintenance.peers()::hasFar, maintenance.peers()::isFar, tally));
    }

    /** The version of the layout under which the replica was made; 0 when that is not known. Any thread. */
    public long madeUnder() {
        return life.placement().made();
    }

    /** Whether the replica does not know this version of its placement durably yet. Any thread. */
    public boolean isStaleAfter(long placement) {
        return reading().placement() < placement;
    }

    /** Sets the version of the partition's placement, which the next batch stores. Any thread. */
    public void placed(long placement) {
        life.placement().learn(placement);
    }

    /** Whether a request was made under a placement that is older than what the replica knows durably. Any thread. */
    public boolean isStaleAt(long placement) {
        return placement < reading().placement();
    }

    /**
     * The newest version of the placement that is staged or durable. The replica takes no change that was requested
     * under an older version.
     */
    public long placement() {
        return life.placement().known();
    }

    public LocalWrites localWrites() {
        return localWrites;
    }

    public CommandRunner commands() {
        return commands;
    }

    public RollbackLog rollbackLog() {
        return rows.staging().rollbackLog();
    }

    public Rollback rollback() {
        return rollback;
    }

    public ReplicatedWrites replicatedWrites() {
        return replicatedWrites;
    }

    public ReplicaMaintenance maintenance() {
        return maintenance;
    }

    /** The bytes of the rows that were staged since this was last asked. */
    public long takeNewBytes() {
        return rows.staging().takeNewBytes();
    }

    /** Whether the event has been applied here. */
    public boolean has(Dot dot) {
        return log.clock().contains(dot);
    }

    /**
     * Whether the replica has events of actors that the cluster has retired without this replica. The other replicas
     * may have agreed to drop some of these events.
     */
    public boolean holdsRetiredEvents(Retirements retirements) {
        return RetiredActors.isOutdated(reading().clock().union(rows.answers().comingFloors()), partition, retirements);
    }

    public boolean hasNewEvents() {
        return rows.staging().eventCount() > 0;
    }

    /** Whether {@link #flush} has anything to write. */
    public boolean hasChanges() {
        return !abandoned && !parts.areUnchanged();
    }

    /**
     * Adds all staged changes to the batch, and returns whether there were any. Readers see the changes after
     * {@link #written()}.
     */
    public boolean flush(Engine.Batch batch) {
        if (!hasChanges()) {
            return false;
        }
        if (parts.mayRareBeChanged()) {
            maintenance.cancelClearedShares();
        }
        mustSync = parts.addTo(batch);
        Map<Key, RowChange> changes = rows.staging().changes();
        if (!changes.isEmpty()) {
            readers.show(readers.now().during(changes));
        }
        return true;
    }

    /** Whether the last flush has looked at more than rows, the expiry index, the log, and write ids. */
    boolean hasFlushedRareParts() {
        return parts.hasRare();
    }

    /**
     * Whether the last flush must be synced whatever the settings are. That is so if it holds something on which other
     * nodes will rely: a promise about a ballot or about retired actors, a floor, a version of the placement, a strict
     * key, or a change in whether the replica votes.
     */
    public boolean mustSync() {
        return mustSync;
    }

    /** What the last flush changes for clients. Call this before the engine has written the batch of that flush. */
    public List<RowListener.Notice> notices(Engine engine) {
        return ChangeNotices.of(rows.staging(), key -> store.row(engine, key));
    }

    /**
     * Notes that the last flush has failed, and with it the engine, so that readers do not wait for the flush. Nothing
     * is written any more.
     */
    public void failed() {
        readers.fail();
        memory.forgetRows();
    }

    /** Notes that the last flush is durable, and shows it to readers. */
    public void written() {
        Staging staging = rows.staging();
        Set<Key> changed = staging.hasGroups() ? staging.keys() : Set.of();
        parts.written();
        readers.show(parts.hasRare() ? present() : readers.now().after(log));
        if (!changed.isEmpty()) {
            proposer.waits().changed(changed);
        }
    }
}
