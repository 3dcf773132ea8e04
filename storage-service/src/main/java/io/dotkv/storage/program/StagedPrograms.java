package io.dotkv.storage.program;

import com.google.common.collect.Iterables;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.LatchRequest;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.kernel.rules.RuleState;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.CommittedProgram;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.ProgramId;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.hold.Holders;
import io.dotkv.storage.program.StagedProgram.State;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.write.RollbackLog;
import io.dotkv.storage.shard.EngineHealth;
import io.dotkv.storage.shard.JointRounds;
import io.dotkv.storage.shard.Shard;
import io.dotkv.storage.shard.Task;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The atomic programs of a storage that are <i>open</i>, which means that they still take writes, or that no second
 * replica is known to have. No part of such a program may reach another replica alone, so {@link Holders} keeps other
 * accesses away from its keys.
 *
 * <p>An open program is undone when its holder releases one of its keys without a commit, or makes no call for
 * {@value #LEASE_TICKS} ticks of half a second. No ticks are counted while the process is paused, so a pause undoes
 * nothing.
 *
 * <p>Any thread; never blocks.
 */
public final class StagedPrograms implements Holders.Programs {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int LEASE_TICKS = 5;

    /**
     * The coordinator of a committed program has this many ticks to bring it to a second replica. After that,
     * {@link #unreplicated} lists the program, so that it is sent again.
     */
    private static final int COORDINATOR_TICKS = 2;

    private static final long SMALL_BYTES = 1 << 20;
    private static final int MAX_LISTED = 64;

    /** When all programs together hold this many bytes, only some of them have {@linkplain #hasRoomFor room}. */
    private final long fullBytes;

    private final Holders holders = new Holders(this);
    private final JointRounds rounds;
    private final ProgramRecords records;
    private final Scheduler timer;
    private final Map<Long, StagedProgram> openByHolder = new ConcurrentHashMap<>();
    private final Map<Key, StagedProgram> byKey = new ConcurrentHashMap<>();
    private final Set<StagedProgram> all = new LinkedHashSet<>();
    /**
     * The programs that earlier processes have committed. Two of them can have written the same key, because a commit
     * stores a <i>record</i> with the program's writes. That record stays on disk for a moment after a second replica
     * has the program and its keys are free again.
     */
    private final List<StagedProgram> recovered = new CopyOnWriteArrayList<>();

    private final AtomicLong heldBytes = new AtomicLong();
    private final AtomicLong undone = new AtomicLong();
    private final AtomicLong voided = new AtomicLong();
    private LongSupplier unstableBytes = () -> 0;
    private boolean isTicking;
    private boolean isClosed;

    public StagedPrograms(
            Engine engine, EngineHealth engineHealth, JointRounds rounds, Scheduler timer, long fullBytes) {
        this.fullBytes = fullBytes;
        this.rounds = rounds;
        this.records = new ProgramRecords(engine, engineHealth);
        this.timer = timer;
    }

    /** Runs the tasks of programs and pipelines, which can need several shards. */
    public JointRounds rounds() {
        return rounds;
    }

    public Holders holders() {
        return holders;
    }

    /** Loads the programs that an earlier process has committed, and that no second replica is known to have. */
    public void start() {
        for (ProgramRecords.Stored record : records.load()) {
            StagedProgram program = new StagedProgram(0, 0);
            record.program()
                    .writes()
                    .all()
                    .forEach(write ->
                            note(program, RollbackLog.ownerOf(write.delta().key()), write.delta(), 0));
            program.storedAs(record);
            program.shown();
            program.move(State.OPEN, State.UNREPLICATED);
            program.idle(COORDINATOR_TICKS);
            recovered.add(program);
            add(program);
        }
    }

    /**
     * Any program that may still be undone at a replica, or null. A full answer to a pull has to wait for it, because
     * such an answer can change any row in a range of keys.
     */
    public @Nullable StagedProgram undecidedAt(Replica replica) {
        return listed().stream()
                .filter(program -> program.isUndecidedAt(replica))
                .findFirst()
                .orElse(null);
    }

    /** The programs that have written at a replica, and still take writes. */
    public List<StagedProgram> openAt(Replica replica) {
        return listed().stream()
                .filter(program ->
                        program.state() == State.OPEN && program.replicas().containsKey(replica))
                .toList();
    }

    /** Whether an undecided program has been waiting for a while, as one does before it is undone. */
    public boolean isStuckAt(Replica replica) {
        return Iterables.any(
                listed(), program -> program.idleTicks() >= COORDINATOR_TICKS && program.isUndecidedAt(replica));
    }

    @Override
    public @Nullable StagedProgram writerOf(Key row) {
        StagedProgram program = byKey.isEmpty() ? null : byKey.get(RollbackLog.ownerOf(row));
        if (program == null && !recovered.isEmpty()) {
            program = recovered.stream()
                    .filter(each -> !each.isOver() && each.hasWritten(RollbackLog.ownerOf(row)))
                    .findFirst()
                    .orElse(null);
        }
        return program == null || program.isOver() ? null : program;
    }

    /** Whether any program here has written a key of a database. */
    public boolean haveWritten(int database) {
        return listed().stream()
                .flatMap(program -> program.keys().stream())
                .anyMatch(key -> RuleState.databaseOf(key) == database);
    }

    /** Whether a program that may still be undone has written any row of this row's key. */
    public boolean isUndecided(Key row) {
        StagedProgram program = writerOf(row);
        return program != null && program.isUndecided();
    }

    @Override
    public long undone() {
        return undone.get();
    }

    /** How many of the undone programs were sealed. */
    long voided() {
        return voided.get();
    }

    synchronized boolean isClosed() {
        return isClosed;
    }

    /** Whether the engine has no write of a program or batch that is undecided, or held back. */
    public synchronized boolean areNone() {
        return all.isEmpty();
    }

    synchronized List<StagedProgram> listed() {
        return List.copyOf(all);
    }

    /**
     * The program to which a holder's write of a key belongs: the holder's open program, or a new one, which is
     * registered at its first {@linkplain #wrote write}. On the thread of the key's shard.
     */
    public StagedProgram openFor(long holder, long instantMillis, Key key) {
        // Another thread may just have begun to undo the holder's program. The write still joins that program. A new
        // program would save the row, with the change that is being undone, as the state to return to.
        StagedProgram writer = writerOf(key);
        if (writer != null && writer.isUndecided() && writer.holder() == holder) {
            return writer;
        }
        return Objects.requireNonNullElseGet(openByHolder.get(holder), () -> new StagedProgram(holder, instantMillis));
    }

    /** Whether the keys of all programs leave room for their next writes, if none of them commits. */
    public boolean hasRoomForKeys() {
        return listed().stream().mapToLong(StagedProgram::keyBytes).sum() < fullBytes / 4 * 3;
    }

    /** Sets who knows the memory of the batches that have outlived their programs. Call this before the first write. */
    public void alsoCount(LongSupplier bytesOfBatches) {
        unstableBytes = bytesOfBatches;
    }

    /**
     * Whether a program or batch may write more. An open program keeps its memory while it waits, so programs could
     * wait for each other for good. The oldest one therefore has a reserve, and all homes agree on which one is older.
     */
    public boolean hasRoomFor(StagedProgram program) {
        long bytes = heldBytes.get() + unstableBytes.getAsLong();
        return bytes < fullBytes || bytes < limitOf(program) || (bytes < 2 * fullBytes && isOldestOfSeveral(program));
    }

    /**
     * A first write may be large, and leaves room for small programs to end. A program with a few large values counts
     * as small, or many of them could only end one at a time. The limits lie close together, because writes take up to
     * twice their counted memory while they are encoded and stored.
     */
    private long limitOf(StagedProgram program) {
        long ownBytes = program.heldBytes();
        if (ownBytes >= Math.max(SMALL_BYTES, fullBytes / 8)) {
            return fullBytes;
        }
        return ownBytes == 0 ? fullBytes / 4 * 5 : fullBytes / 2 * 3;
    }

    private boolean isOldestOfSeveral(StagedProgram program) {
        return program.holder() != 0
                && Iterables.any(openByHolder.values(), program::isOlderThan)
                && !Iterables.any(openByHolder.values(), other -> other.isOlderThan(program));
    }

    /**
     * Notes that a command of a program has changed rows. On the thread of the shard.
     *
     * @param delta null if the command has failed after it had changed rows
     * @param undoBytes the size of the old rows that are kept to undo the command
     */
    public void wrote(
            StagedProgram program, Key key, @Nullable Delta delta, long undoBytes, Replica replica, Shard shard) {
        boolean isFirst = program.heldBytes() == 0;
        program.uses(replica, shard);
        note(program, key, delta, undoBytes);
        byKey.put(key, program);
        if (isFirst) {
            if (program.holder() != 0) {
                openByHolder.put(program.holder(), program);
            }
            add(program);
        }
    }

    /**
     * Stages the net edit of an open key as a write of its program. On the thread of the shard.
     *
     * @return null if that changes nothing
     * @throws NotServedException if the key stays open
     */
    public @Nullable Delta sealKey(StagedProgram program, Key key, Replica replica, Shard shard) {
        Delta delta;
        long undoBytes;
        replica.rollbackLog().beginWrite(program);
        try {
            delta = replica.commands().seal(key, program.openKeysAt(replica));
        } finally {
            undoBytes = replica.rollbackLog().endWrite();
            shard.deferAlone(replica);
        }
        if (delta != null) {
            program.sealedKey();
            note(program, key, delta, undoBytes);
        }
        return delta;
    }

    /**
     * Moves what undoes the writes of a program to the disk with the next write of its shards, and drops the writes
     * from the memory. On the threads of all its shards, and without open keys.
     *
     * @param batch under which the caller has stored the writes; null if no other replica needs them
     */
    public void spill(StagedProgram program, ProgramId id, @Nullable BatchId batch) {
        int number = program.segments();
        var _ = endAtEach(program, replica -> replica.rollbackLog().spill(program, number));
        heldBytes.addAndGet(-program.spilled(id, batch));
    }

    /** Restores the rows of a program's segments, if it has any, and then goes on. It must take no more writes. */
    public void restoreSegments(StagedProgram program, Runnable next) {
        int segments = program.takeSegments();
        if (segments == 0) {
            next.run();
        } else {
            rounds.insist(new SegmentUndo(program, segments, rounds, next));
        }
    }

    /** Counts the memory by which an open key of a program has grown. */
    public void holds(StagedProgram program, Key key, long bytes) {
        note(program, key, null, bytes);
    }

    public long heldBytes() {
        return heldBytes.get();
    }

    private void note(StagedProgram program, Key key, @Nullable Delta delta, long undoBytes) {
        long bytes = undoBytes + (delta == null ? 0 : delta.weightBytes());
        program.wrote(key, delta, bytes);
        heldBytes.addAndGet(bytes);
    }

    private synchronized void add(StagedProgram program) {
        all.add(program);
        tickLater();
    }

    /** Renews the lease of the caller's program, or undoes the program if the call releases one of its keys. */
    public void called(Requests.Execute request) {
        StagedProgram program = renew(request.holder());
        if (program != null) {
            for (KeyRequest each : request.requests()) {
                if (LatchRequest.is(LatchRequest.Action.RELEASE, each) && program.equals(byKey.get(each.key()))) {
                    undo(program);
                }
            }
        }
    }

    /** Undoes a program, if it is open. */
    public void undo(StagedProgram program) {
        if (beginEnd(program)) {
            rounds.insist(new Undo(program));
        }
    }

    /** Returns false if the program is not open any more. */
    private boolean beginEnd(StagedProgram program) {
        openByHolder.remove(program.holder(), program);
        return program.move(State.OPEN, State.ENDING);
    }

    /** Renews the lease of the open program of a holder, and returns that program; null if the holder has none. */
    public @Nullable StagedProgram renew(long holder) {
        StagedProgram program = holder == 0 ? null : openByHolder.get(holder);
        if (program != null) {
            program.touch();
        }
        return program;
    }

    /**
     * Stages the commit of a program, for a task that runs at all shards of the program. Returns false if the program
     * has ended already, or if it is undone instead because the commit names another write, or another number of
     * writes, than the program has here.
     */
    public boolean stageCommit(StagedProgram program, HomeCall.Commit commit) {
        if (program.hasFolded() || (program.segments() > 0 && commit.holdsBack())) {
            // Only a batch brings folded changes and segments to the other replicas.
            undo(program);
        }
        if (!seal(program, commit.program(), commit.writes())) {
            return false;
        }
        program.shown();
        Shard first = endAtEach(program, replica -> replica.rollbackLog().end(program))
                .getValue();
        if (commit.holdsBack()) {
            ProgramRecords.Stored record = records.place(new CommittedProgram(program.writes(), commit.placement()));
            program.storedAs(record);
            first.alsoPut(record.key(), record.program().encode().array());
        }
        return true;
    }

    /** Ends the writes of a program. Undoes it instead, and returns false, unless they are those that are named. */
    public boolean seal(StagedProgram program, ProgramId id, int writes) {
        boolean isSealed = program.isMeantBy(id, writes) && beginEnd(program);
        if (isSealed) {
            program.seal();
        } else {
            undo(program);
        }
        return isSealed;
    }

    /** Readers see the rows as they were before an undecided batch. Those that are under way have to read again. */
    public void withdrawn(StagedProgram program) {
        undone.incrementAndGet();
        program.withdrawn();
        program.wake();
    }

    /** Undoes the writes of a batch that is void. */
    public void undoSealed(StagedProgram program) {
        if (!program.replicas().isEmpty()) {
            rounds.insist(new Undo(program));
        }
    }

    /** Calls {@code end} for each replica of the program, and has its shard write it. Returns the first replica. */
    static Map.Entry<Replica, Shard> endAtEach(StagedProgram program, Consumer<Replica> end) {
        SequencedMap<Replica, Shard> replicas = program.replicas();
        replicas.forEach((replica, shard) -> {
            end.accept(replica);
            shard.alsoChanged(replica);
        });
        return replicas.firstEntry();
    }

    /** Notes that the batch with the commit is durable. */
    public void committed(StagedProgram program) {
        moved(program, State.ENDING, program.record() == null ? State.REPLICATED : State.UNREPLICATED);
    }

    private void moved(StagedProgram program, State from, State to) {
        if (program.move(from, to)) {
            if (program.isOver()) {
                forget(program);
            }
            program.wake();
        }
    }

    private void forget(StagedProgram program) {
        program.keys().forEach(key -> byKey.remove(key, program));
        recovered.remove(program);
        heldBytes.addAndGet(-program.heldBytes());
        ProgramRecords.Stored record = program.record();
        synchronized (this) {
            if (record != null) {
                records.release(record);
            }
            all.remove(program);
        }
    }

    /** Frees the keys of a committed program, because a second replica has it. */
    public void replicated(ProgramId id) {
        StagedProgram program = find(id);
        if (program != null) {
            moved(program, State.UNREPLICATED, State.REPLICATED);
        }
    }

    /** Whether a program is durably committed, and waits for a second replica. */
    public boolean isHeldBack(ProgramId id) {
        StagedProgram program = find(id);
        return program != null && program.isHeldBack();
    }

    private @Nullable StagedProgram find(ProgramId id) {
        StagedProgram program = byKey.get(RollbackLog.ownerOf(id.key()));
        return program != null && program.hasId(id)
                ? program
                : recovered.stream().filter(each -> each.hasId(id)).findFirst().orElse(null);
    }

    private void undone(StagedProgram program) {
        undone.incrementAndGet();
        voided.addAndGet(program.isSealed() ? 1 : 0);
        moved(program, State.ENDING, State.UNDONE);
    }

    /**
     * The committed programs that their coordinators have not brought to a second replica in time. The list
     * is limited, so the listed programs move to the end, and the next call begins with the others.
     */
    public synchronized List<CommittedProgram> unreplicated() {
        List<CommittedProgram> found = new ArrayList<>(0);
        long bytes = 0;
        for (StagedProgram program : List.copyOf(all)) {
            boolean isDue = program.isHeldBack() && program.idleTicks() >= COORDINATOR_TICKS;
            if (isDue && found.size() < MAX_LISTED && bytes < SMALL_BYTES) {
                found.add(Objects.requireNonNull(program.record()).program());
                bytes += found.getLast().writes().weightBytes();
                all.remove(program);
                all.add(program);
            }
        }
        return found;
    }

    private synchronized void tickLater() {
        if (!isTicking && !isClosed && (!all.isEmpty() || records.hasObsolete())) {
            isTicking = true;
            timer.schedule(this::tick, TICK_NANOS);
        }
    }

    private void tick() {
        for (StagedProgram program : listed()) {
            program.idle(1);
            if (program.idleTicks() >= LEASE_TICKS) {
                undo(program);
            }
            program.wake();
        }
        records.deleteObsolete();
        synchronized (this) {
            isTicking = false;
            tickLater();
        }
    }

    /** Wakes all waiting tasks, which then find the storage closed. The next start undoes the open programs. */
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        listed().forEach(StagedProgram::wake);
        records.deleteObsolete();
    }

    /**
     * The task that undoes a program. If it is refused or fails, the storage writes no more, and undoes the program at
     * its next start.
     */
    private final class Undo implements Task {
        private final StagedProgram program;

        Undo(StagedProgram program) {
            this.program = program;
        }

        @Override
        public long sizeBytes() {
            return 0;
        }

        @Override
        public @Nullable Replica stage() {
            if (program.segments() > 0) {
                restoreSegments(program, () -> rounds.insist(this));
                return null;
            }
            return endAtEach(program, replica -> replica.rollback().undo(program))
                    .getKey();
        }

        @Override
        public void durable() {
            undone(program);
        }

        @Override
        public void failed(String reason) {}

        @Override
        public void refused(Refusal.Reason reason, String detail) {}
    }
}
