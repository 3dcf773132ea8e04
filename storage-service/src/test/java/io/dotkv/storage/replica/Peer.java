package io.dotkv.storage.replica;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Marks;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.types.ImpossibleChangeException;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.Update;
import io.dotkv.storage.api.KeyLimits;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Ranking;
import io.dotkv.storage.api.StampedWrite;
import io.dotkv.storage.api.Vote;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.replica.pull.CatchUp;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.PartitionStore;
import io.dotkv.storage.simulated.CrashableEngine;
import io.dotkv.storage.simulated.CrashingEngine;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A replica of one partition on an engine that can crash, as a node would run it: one batch for each call. */
public final class Peer {
    private static final KeyLimits NO_LIMITS = new KeyLimits(Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE);
    public static final PartitionId PARTITION = new PartitionId(3);

    private final int node;
    private final int donors;
    private int others;
    private final long retention;
    private int boot = 1;
    private int batchBytes = 1;
    private long answers;
    private int lives;
    private long millis;
    private long retireSteps;
    private boolean syncs = true;
    private boolean holdsBack;
    private @Nullable CrashPoint crashPoint;
    private final Supplier<CrashableEngine> newEngine;

    private boolean omitsKnown;

    public CrashableEngine engine;
    public Replica replica;

    public Peer(int node) {
        this(node, 2, 1000);
    }

    /**
     * @param donors from how many voters it must pull before it votes again
     * @param retention how many events of each actor stay in the log
     */
    public Peer(int node, int donors, long retention) {
        this(node, donors, retention, CrashingEngine::new);
    }

    Peer(int node, int donors, long retention, Supplier<CrashableEngine> newEngine) {
        this.newEngine = newEngine;
        this.engine = newEngine.get();
        this.node = node;
        this.donors = donors;
        this.retention = retention;
        this.replica = open(false);
    }

    /** It has so many others; unknown at first. */
    public Peer of(int count) {
        others = count;
        return this;
    }

    /** Whether each batch is synced; so at first. */
    public Peer syncing(boolean each) {
        syncs = each;
        return this;
    }

    CrashableEngine newEngine() {
        return newEngine.get();
    }

    /** Its engine, unless that is a real one. */
    CrashingEngine model() {
        return (CrashingEngine) engine;
    }

    /** Ends at this point. */
    void endsAt(CrashPoint point) {
        crashPoint = point;
    }

    /** Begins a new life, as a new actor, on an engine. */
    void start(CrashableEngine found, boolean losesVote) {
        boot++;
        resume(found, losesVote);
    }

    /** Begins a new life as the same actor, which no node may do. */
    void resume(CrashableEngine found, boolean losesVote) {
        engine = found;
        replica = open(losesVote);
    }

    /** The process ends and comes back; nothing is lost that was written. */
    public void restart() {
        start(engine.crash(engine.unsyncedBatches()), false);
    }

    /** The power goes: of what was not synced, so many batches are found again. */
    public void losePower(int spared) {
        start(engine.crash(spared), true);
    }

    /** What it has is outdated, and goes; the actor stays. */
    void restartEmpty() {
        resume(newEngine(), true);
    }

    public void loseDisk() {
        start(newEngine(), true);
    }

    private Replica open(boolean losesVote) {
        Engine.Batch batch = new Engine.Batch();
        Replica opened = new ReplicaStart(
                        node + "-" + ++lives,
                        losesVote,
                        false,
                        new CatchUp.Donors(donors, others),
                        new ReplicaSettings(NO_LIMITS, retention))
                .open(PARTITION, 1, engine, batch);
        engine.write(batch, true);
        return opened;
    }

    int node() {
        return node;
    }

    Actor actor() {
        return new Actor(node, boot);
    }

    public Delta put(String key, String value) {
        return mutate(Key.of(key), Bytes.utf8(value), Optional.empty()).delta();
    }

    public Delta put(String key, String value, DotSet context) {
        return mutate(Key.of(key), Bytes.utf8(value), Optional.of(context)).delta();
    }

    public Delta delete(String key) {
        return mutate(Key.of(key), null, Optional.empty()).delta();
    }

    StampedWrite mutate(Key key, @Nullable Bytes payload, Optional<DotSet> context) {
        return mutate(key, payload, context, null);
    }

    StampedWrite mutate(Key key, @Nullable Bytes payload, Optional<DotSet> context, @Nullable WriteId name) {
        return mutate(key, payload, context, name, Ranking.BY_REPLACED);
    }

    /** Its next write takes place in this millisecond. */
    Peer at(long wallMillis) {
        millis = wallMillis - 1;
        return this;
    }

    StampedWrite mutate(
            Key key, @Nullable Bytes payload, Optional<DotSet> context, @Nullable WriteId name, Ranking ranking) {
        StampedWrite stamped = damageFree(() -> replica.localWrites()
                .replace(
                        actor(),
                        HybridTime.ofMillis(++millis),
                        key,
                        new Mutation.Replace<>(Optional.ofNullable(payload), context),
                        name,
                        ranking));
        commit();
        return stamped;
    }

    StampedWrite update(Key key, Step step) {
        return update(key, step, null);
    }

    StampedWrite update(Key key, Step step, @Nullable WriteId name) {
        return update(key, List.of(step), name);
    }

    StampedWrite update(Key key, List<Step> steps, @Nullable WriteId name) {
        StampedWrite stamped = damageFree(() -> {
            try {
                return replica.localWrites()
                        .update(
                                actor(),
                                HybridTime.ofMillis(++millis),
                                millis,
                                key,
                                new Update(steps),
                                name,
                                Ranking.BY_REPLACED);
            } catch (ImpossibleChangeException e) {
                throw new AssertionError(e);
            }
        });
        commit();
        return stamped;
    }

    public Peer apply(Delta... deltas) {
        for (Delta delta : deltas) {
            damageFree(() -> replica.replicatedWrites().apply(delta));
        }
        commit();
        return this;
    }

    /** Takes a write that has this name, or a row that repairs. */
    boolean takes(Delta delta, @Nullable WriteId name) {
        int news = damageFree(() -> replica.replicatedWrites().apply(delta, name));
        commit();
        return news >= 0;
    }

    /** A replica says that it has all of this. */
    void hears(int from, DotSet clock) {
        replica.maintenance()
                .peers()
                .reported(from, new PartitionClock(PARTITION, clock, "replica/1", true, List.of()), 0);
    }

    /** Stages the next step of retirements, a second after the last one. */
    void retire() {
        replica.maintenance().retire(TimeUnit.SECONDS.toNanos(++retireSteps), 0);
    }

    /** Learns that these are the other replicas, and that all have this format. */
    void joins(List<Peer> all, int format) {
        replica.maintenance().peers().announced(format);
        replica.maintenance()
                .peers()
                .others(all.stream()
                        .filter(other -> other != this)
                        .map(Peer::node)
                        .toList());
        replica.maintenance().agreed(Retirements.NONE, actor());
    }

    /** Does what is to be done about writes with several tries. */
    void settleDuplicates() {
        replica.maintenance().settleDuplicates(millis);
        commit();
    }

    /** Applies a delta as one that came over the network; false when it is refused, because a boot is retired. */
    boolean takes(Delta delta) {
        int news = damageFree(() -> replica.replicatedWrites().apply(delta));
        commit();
        return news >= 0;
    }

    public int absorb(PullMessage message) {
        Deque<PullMessage> parts = new ArrayDeque<>(List.of(message));
        int news = 0;
        while (!parts.isEmpty()) {
            news += damageFree(() -> replica.replicatedWrites().absorb(parts.remove(), parts::add));
            commit();
        }
        return news;
    }

    /** Whether calls only stage, so that a later {@link #write} makes one batch of them. */
    void holdBack(boolean holds) {
        holdsBack = holds;
    }

    private void commit() {
        if (!holdsBack) {
            write();
        }
    }

    /** Changes what the engine has behind the replica's back, when it has no rows in its cache. */
    public void tamper(Consumer<Engine.Batch> changes) {
        Engine.Batch batch = new Engine.Batch();
        changes.accept(batch);
        engine.write(batch, true);
        replica.hotRows().clear();
    }

    /** Makes the row of a key unreadable. */
    public Peer damage(String key) {
        tamper(batch -> batch.put(rowPlace(key), new byte[] {7}));
        return this;
    }

    /** Where the row of a key is in the engine. */
    public static byte[] rowPlace(String key) {
        return new PartitionStore(PARTITION).keys().row(Key.of(key));
    }

    /** Everybody pulls from everybody else. */
    static void pullAll(List<Peer> peers) {
        for (Peer asking : peers) {
            peers.stream().filter(asked -> asked != asking).forEach(asking::pull);
        }
    }

    /** Writes what is staged. */
    void write() {
        Engine.Batch batch = new Engine.Batch();
        if (replica.flush(batch)) {
            boolean sync = syncs || replica.mustSync();
            try {
                CrashPoint.tell(crashPoint, node, false);
            } catch (CrashPoint.Died died) {
                engine.dieWriting(batch, sync);
                throw died;
            }
            engine.write(batch, sync);
            CrashPoint.tell(crashPoint, node, true);
            replica.written();
            if (replica.hasChanges() || !replica.reading().equals(replica.present())) {
                throw new AssertionError("a batch has left out a change of the replica");
            }
        }
    }

    Peer strip() {
        replica.maintenance().strip(Integer.MAX_VALUE);
        write();
        return this;
    }

    public Peer checkpoint() {
        replica.maintenance().checkpoint();
        commit();
        return this;
    }

    /** Messages as small as they can be, or so large. */
    Peer batching(int bytes) {
        batchBytes = bytes;
        return this;
    }

    /** Whether it answers as to another region. */
    Peer omittingKnown(boolean omits) {
        omitsKnown = omits;
        return this;
    }

    /** What it answers to a replica that has this clock. */
    public List<PullMessage> answer(PartitionClock theirs) {
        try (Engine.Snapshot snapshot = engine.snapshot()) {
            return answer(theirs, clock(), snapshot);
        }
    }

    /** What it would answer with this clock and these rows; an answer needs both of the same moment. */
    public List<PullMessage> answer(PartitionClock theirs, DotSet clock, View rows) {
        List<PullMessage> messages = new ArrayList<>();
        PullAnswer.Sender sender = new PullAnswer.Sender(
                node,
                clock,
                votes() ? Vote.FULL : Vote.NONE,
                replica.reading().retired(),
                replica.reading().unnamed(),
                replica.reading().placement());
        PullAnswer answer =
                new PullAnswer(rows, sender, theirs, node * 1_000_000L + ++answers, key -> {}).inBatchesOf(batchBytes);
        answer = omitsKnown ? answer.omittingKnown() : answer;
        for (PullMessage message = answer.next(); message != null; message = answer.next()) {
            messages.add(message);
        }
        return messages;
    }

    /** Pulls from another until nothing is missing; the number of messages. */
    public int pull(Peer from) {
        List<PullMessage> messages = from.answer(asking());
        messages.forEach(this::absorb);
        return messages.size();
    }

    /** Writes what is staged without a sync, and does not live to tell. */
    void writeAndDie() {
        Engine.Batch batch = new Engine.Batch();
        if (replica.flush(batch)) {
            engine.write(batch, false);
        }
    }

    /** Its clock as it goes into a request. */
    public PartitionClock asking() {
        return replica.partitionClock();
    }

    public DotSet clock() {
        return replica.reading().clock();
    }

    public boolean votes() {
        return replica.reading().voting();
    }

    /** The row as it is exported. */
    public Row row(String key) {
        return row(Key.of(key));
    }

    public Row row(Key key) {
        Row row = damageFree(() -> replica.read(key, false));
        if (row == null) {
            throw new AssertionError("a read from the disk answers");
        }
        return row;
    }

    /** The row as it is stored. */
    public Row stored(String key) {
        return stored(Key.of(key));
    }

    public Row stored(Key key) {
        return damageFree(() -> new PartitionStore(PARTITION).row(engine, key));
    }

    /** The leaves of a key as the next change will find them, written or not. */
    List<Leaf> present(Key key) {
        return damageFree(() -> replica.localWrites().repeat(List.of(new Dot(actor(), 1)), key))
                .delta()
                .leaves();
    }

    /** The values of a key, oldest dot first. */
    public List<String> values(String key) {
        return texts(row(key));
    }

    static List<String> texts(Row row) {
        return row.leaves().stream()
                .filter(leaf -> !Marks.isMark(leaf))
                .map(Peer::text)
                .toList();
    }

    private static String text(Leaf leaf) {
        return new String(leaf.payload().array(), StandardCharsets.UTF_8);
    }

    /** What may meet a damaged row. */
    interface Reading<T extends @Nullable Object> {
        T get() throws DamagedRowException;
    }

    static <T extends @Nullable Object> T damageFree(Reading<T> reading) {
        try {
            return reading.get();
        } catch (DamagedRowException e) {
            throw new AssertionError(e);
        }
    }
}
