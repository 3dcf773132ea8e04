package io.dotkv.storage.program;

import com.google.common.collect.Iterables;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.types.Cancels;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.ProgramId;
import io.dotkv.storage.collection.OpenKeys;
import io.dotkv.storage.hold.Blocker;
import io.dotkv.storage.hold.Holders;
import io.dotkv.storage.hold.Holds;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.write.RollbackLog;
import io.dotkv.storage.shard.Shard;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The writes of one atomic script or transaction at a storage, and the tasks that wait for them. A commit can ask the
 * storage to <i>hold back</i> the writes until the coordinator has brought all of them to a second replica in one call.
 * Otherwise a pull, which carries one partition at a time, could give another replica only a part of the program.
 *
 * <p>Legal transitions: {@code OPEN → ENDING}; {@code ENDING → UNDONE}, {@code UNREPLICATED} or {@code REPLICATED};
 * {@code UNREPLICATED → REPLICATED}.
 *
 * <p>Any thread.
 */
public final class StagedProgram implements RollbackLog.Writer, Holders.Program {
    /**
     * A larger program folds nothing. Its coordinator does not know the size of folded writes, and has to commit before
     * the program is too large.
     */
    private static final long FOLDING_BYTES = 2 << 20;

    /** The memory of a key in the tables of the storage and the coordinator, without its name and its latch. */
    private static final int KEY_BYTES = 256;

    private final long holder;
    private final long instantMillis;
    private final List<PackedWrites.Write> writes = new ArrayList<>();
    private final Set<Key> keys = new LinkedHashSet<>();
    private final LinkedHashMap<Replica, Shard> replicas = new LinkedHashMap<>();
    private final Map<Replica, OpenKeys> openKeys = new LinkedHashMap<>();
    private final List<Runnable> waiting = new ArrayList<>(0);
    private volatile State state = State.OPEN;
    private volatile boolean isShown;
    private volatile boolean isSealed;
    private volatile boolean isInTheWay;
    private volatile boolean isWithdrawn;
    private volatile boolean holdsUpCatchUp;
    private volatile boolean isInEpoch;
    private long heldBytes;
    private int idleTicks;

    /** How many of the writes are seals of open keys, which the coordinator does not know. */
    private int seals;

    /** How many segments have the writes that have left the memory. */
    private int segments;

    private int spilledWrites;
    private long keyBytes;

    /** What the first spill has called the program. */
    private @Nullable ProgramId spilledAs;

    /** The batch under which the writes of the segments are stored; null if no other replica needs them. */
    private @Nullable BatchId batch;

    private @Nullable Long withoutTermSinceNanos;
    private ProgramRecords.@Nullable Stored record;

    enum State {
        OPEN,
        /** The writes are in a batch that is undecided, or are being committed or undone. */
        ENDING,
        /** The program is committed, and its writes are held back, because no second replica is known to have them. */
        UNREPLICATED,
        /**
         * The program is committed, and its writes are not held back: a second replica has them, or the commit has not
         * asked for that.
         */
        REPLICATED,
        UNDONE
    }

    /** @param instantMillis the wall time at which the commands take place, which is the same at all homes */
    StagedProgram(long holder, long instantMillis) {
        this.holder = holder;
        this.instantMillis = instantMillis;
    }

    /** For the writes of a batch of commands, which has neither a holder nor a lease. */
    public static StagedProgram ofBatch() {
        StagedProgram program = new StagedProgram(0, 0);
        program.state = State.ENDING;
        program.seal();
        return program;
    }

    long holder() {
        return holder;
    }

    boolean isOlderThan(StagedProgram other) {
        return instantMillis == other.instantMillis ? holder < other.holder : instantMillis < other.instantMillis;
    }

    void seal() {
        isSealed = true;
    }

    /** Whether the writes have been proposed for a commit. */
    boolean isSealed() {
        return isSealed;
    }

    State state() {
        return state;
    }

    @Override
    public boolean isOpenFor(long other) {
        return holder == other && state == State.OPEN;
    }

    @Override
    public boolean isUndecided() {
        State now = state;
        return now == State.OPEN || now == State.ENDING;
    }

    boolean isOver() {
        State now = state;
        return now == State.REPLICATED || now == State.UNDONE;
    }

    @Override
    public void shown() {
        isShown = true;
    }

    @Override
    public boolean isShown() {
        return isShown;
    }

    @Override
    public boolean givesWay() {
        isInTheWay = true;
        return isWithdrawn;
    }

    @Override
    public synchronized boolean addsTo(Key key) {
        return writes.stream()
                .map(PackedWrites.Write::delta)
                .filter(delta -> delta.key().equals(key))
                .flatMap(delta -> Stream.concat(Stream.of(delta), delta.parts().stream()))
                .anyMatch(delta -> Iterables.any(delta.leaves(), Cancels::isShare));
    }

    /** Whether a get or put has waited for the program. */
    public boolean isInTheWay() {
        return isInTheWay;
    }

    public void holdUpCatchUp() {
        holdsUpCatchUp = true;
    }

    /** Whether a pull or batch with events that its replica lacks has waited for the program. */
    public boolean holdsUpCatchUp() {
        return holdsUpCatchUp;
    }

    public void runsInEpoch() {
        isInEpoch = true;
    }

    /** Whether the program can be committed only while its storage is the home. */
    public boolean isInEpoch() {
        return isInEpoch;
    }

    void withdrawn() {
        isWithdrawn = true;
    }

    /** @param delta null if the write is folded, or has failed after it had changed rows */
    synchronized void wrote(Key key, @Nullable Delta delta, long bytes) {
        keyBytes += keys.add(key) ? KEY_BYTES + key.bytes().length() : 0;
        heldBytes += bytes;
        if (delta != null) {
            writes.add(new PackedWrites.Write(delta, ""));
        }
    }

    /** Drops the writes from the memory, as the next segment. Returns by how many bytes the program has shrunk. */
    synchronized long spilled(ProgramId id, @Nullable BatchId storedUnder) {
        spilledAs = Objects.requireNonNullElse(spilledAs, id);
        batch = storedUnder;
        segments++;
        spilledWrites += writes.size();
        writes.clear();
        long before = heldBytes;
        heldBytes = keyBytes;
        return before - heldBytes;
    }

    /** The memory that stays after a spill. */
    synchronized long keyBytes() {
        return keyBytes;
    }

    public synchronized int segments() {
        return segments;
    }

    /** Returns the number of the segments, for the one caller that has to restore their rows. */
    synchronized int takeSegments() {
        int count = segments;
        segments = 0;
        return count;
    }

    public synchronized @Nullable ProgramId spilledAs() {
        return spilledAs;
    }

    /** The name of the batch that will have the segments; null if there are none, or no other replica needs them. */
    public synchronized @Nullable BatchId batch() {
        return batch;
    }

    public synchronized OpenKeys openKeysAt(Replica replica) {
        return openKeys.computeIfAbsent(replica, _ -> new OpenKeys(() -> heldBytes() < FOLDING_BYTES));
    }

    synchronized void sealedKey() {
        seals++;
    }

    /** Whether the coordinator lacks the deltas of some changes. On the threads of all its shards. */
    synchronized boolean hasFolded() {
        return seals > 0
                || Iterables.any(
                        replicas.sequencedKeySet(),
                        replica -> !openKeysAt(replica).keys().isEmpty());
    }

    synchronized void uses(Replica replica, Shard shard) {
        replicas.put(replica, shard);
    }

    /** The replicas to which the program has written, with their shards. */
    public synchronized SequencedMap<Replica, Shard> replicas() {
        return new LinkedHashMap<>(replicas);
    }

    public synchronized List<Key> keys() {
        return List.copyOf(keys);
    }

    public synchronized PackedWrites writes() {
        return new PackedWrites(writes);
    }

    public synchronized long heldBytes() {
        return heldBytes;
    }

    /** Whether a commit names this program, and counts as many writes as the program has made here. */
    public synchronized boolean isMeantBy(ProgramId id, int count) {
        return hasId(id) && count == spilledWrites + writes.size() - seals;
    }

    /** Any write can name the program, because calls that run side by side can be answered in another order. */
    synchronized boolean hasId(ProgramId id) {
        return id.equals(spilledAs) || Iterables.any(writes, write -> id.equals(ProgramId.of(write.delta())));
    }

    /** Whether the program is committed, and waits for a second replica. */
    boolean isHeldBack() {
        return state == State.UNREPLICATED;
    }

    synchronized boolean isUndecidedAt(Replica replica) {
        return isUndecided() && replicas.containsKey(replica);
    }

    public synchronized boolean hasWritten(Key key) {
        return keys.contains(key);
    }

    synchronized ProgramRecords.@Nullable Stored record() {
        return record;
    }

    synchronized void storedAs(ProgramRecords.Stored stored) {
        record = stored;
    }

    /** Changes the state. Returns false, and changes nothing, if the program is not in the state {@code from}. */
    synchronized boolean move(State from, State to) {
        boolean moves = state == from;
        if (moves) {
            state = to;
            idleTicks = 0;
        }
        return moves;
    }

    /** Notes that the home is without a term, and returns the time since that was first noted. */
    public synchronized long awaitTerm(long nowNanos) {
        if (withoutTermSinceNanos == null) {
            withoutTermSinceNanos = nowNanos;
        }
        return nowNanos - withoutTermSinceNanos;
    }

    synchronized void touch() {
        idleTicks = 0;
    }

    /** The ticks of the timer in {@link StagedPrograms} since the last change of state or call of the holder. */
    synchronized int idleTicks() {
        return idleTicks;
    }

    synchronized void idle(int ticks) {
        idleTicks += ticks;
    }

    /** Runs a task when the program has changed its state, and at the next tick at the latest. */
    @Override
    public void await(Runnable task) {
        synchronized (this) {
            if (!isOver()) {
                waiting.add(task);
                return;
            }
        }
        task.run();
    }

    @Override
    public Blocker beforeNextBatch(Holds holds) {
        return holder != 0
                ? this
                : task -> {
                    Shard shard = replicas().sequencedEntrySet().stream()
                            .filter(each -> each.getKey().holds().equals(holds))
                            .map(Map.Entry::getValue)
                            .findFirst()
                            .orElse(null);
                    if (shard == null) {
                        await(task);
                        return;
                    }
                    holds.precedence().begin();
                    await(() -> {
                        task.run();
                        shard.submit(new MarkerTask(holds.precedence()::end));
                    });
                };
    }

    void wake() {
        List<Runnable> woken;
        synchronized (this) {
            woken = List.copyOf(waiting);
            waiting.clear();
        }
        woken.forEach(Runnable::run);
    }
}
