package io.dotkv.engine.journal.lane;

import io.dotkv.engine.journal.table.EncodedBatch;
import io.dotkv.engine.journal.table.Memtable;
import io.dotkv.engine.journal.wal.Journal;
import io.dotkv.storage.api.engine.Engine;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes batches to the journal and to the memtables of their lanes, and moves the memtables to the engine behind.
 *
 * <p>The tables of all lanes are sealed together, while no batch is on its way from the journal to its tables. So they
 * have exactly the journal up to one position, and the engine behind always has a prefix of the journal. They are
 * sealed when they are full, when their part of the journal is twice as long as that, or when a {@link Lane} asks.
 *
 * <p>Any thread. Locks are taken in this order: {@link #writing}, those of the lanes by their numbers, and the turn of
 * the {@link Checkpoints}.
 */
final class Lanes {
    /** The journal may grow faster than the tables, because each small synced batch takes a whole block of it. */
    private static final int JOURNAL_BYTES_PER_TABLE_BYTE = 2;

    private static final long LAST_APPEND_NANOS = 1_000_000_000L;

    private final MemtableBudget budget;
    private final Checkpoints checkpoints;
    private final Memtables tables;
    private final List<Lane> lanes;
    private final GroupCommit commits;
    private final AtomicBoolean isSealDue = new AtomicBoolean();

    /** Writers hold the read lock. Sealing the tables needs the write lock. */
    private final ReadWriteLock writing = new ReentrantReadWriteLock();

    private volatile Journal journal = Journal.discarding(0);

    /** What the engine behind has of the journal. Null if it keeps no position. */
    private volatile @Nullable JournalPosition stored;

    /** What the checkpoint of the sealed tables needs. It changes after the tables and their position do. */
    private volatile @Nullable Sealed sealed;

    private volatile long sealedPosition;
    private volatile boolean isLastAppendDue;

    /** @param isWritten whether the journal has grown since the tables before them were sealed */
    private record Sealed(List<Memtable> tables, long position, boolean isWritten, List<Runnable> reclaims) {}

    /** Without a journal, and with no position in the engine behind, until it is told of them. */
    Lanes(int count, MemtableBudget budget, Checkpoints checkpoints) {
        this.budget = budget;
        this.checkpoints = checkpoints;
        this.tables = new Memtables(count, budget);
        this.commits = new GroupCommit(this::append, checkpoints);
        this.lanes = IntStream.range(0, count)
                .mapToObj(number -> new Lane(number, tables, checkpoints, this::sealIfChanged))
                .toList();
    }

    Memtables tables() {
        return tables;
    }

    /** The engine behind has a journal up to this position. The tables are empty. */
    void startAt(JournalPosition position) {
        stored = position;
        sealedPosition = position.position();
        journal = Journal.discarding(position.position());
    }

    /** Adds a frame of the replayed journal to the tables. It is called before the first read or write. */
    void replay(EncodedBatch frame, long end) {
        BitSet all = new BitSet();
        all.set(0, lanes.size());
        tables.add(frame, all);
        journal = Journal.discarding(end);
        if (isFull()) {
            flush();
        }
    }

    /** Goes on in this journal, after the replay. */
    void continueIn(Journal opened) {
        journal = opened;
        lanes.forEach(lane -> lane.locked(lane::watchDeletions));
    }

    /** @param changed the lanes of its keys; at least one */
    void write(Engine.Batch batch, BitSet changed, boolean sync) {
        checkpoints.checkSound();
        Sealed due = sealed;
        if (isFull()) {
            if (due != null) {
                checkpoints.stalling(() -> checkpoint(due));
            }
            sealIfFull();
        }
        writing.readLock().lock();
        try {
            writeInLanes(batch, changed, sync);
        } finally {
            writing.readLock().unlock();
        }
        sealIfFull();
    }

    /** Holds the lanes until their tables have the batch, so that each gets its batches in the order of the journal. */
    private void writeInLanes(Engine.Batch batch, BitSet changed, boolean sync) {
        List<Lane> held = new ArrayList<>(changed.cardinality());
        for (int lane = changed.nextSetBit(0); lane >= 0; lane = changed.nextSetBit(lane + 1)) {
            held.add(lanes.get(lane));
        }
        EncodedBatch encoded = held.getFirst().buffer();
        held.forEach(Lane::lock);
        try {
            encoded.encode(batch);
            if (sync || !batch.mayLinger() || !commits.linger(encoded)) {
                commits.append(encoded, sync);
            }
            checkpoints.orFail(() -> {
                tables.add(encoded, changed);
                held.forEach(Lane::watchDeletions);
            });
        } finally {
            encoded.clear();
            held.forEach(Lane::unlock);
        }
    }

    private void append(MemorySegment payload, boolean sync) {
        journal.append(payload, sync);
        if (sync && stored != null && !isLastAppendDue) {
            isLastAppendDue = true;
            checkpoints.later(this::syncLastAppend, LAST_APPEND_NANOS);
        }
    }

    private void syncLastAppend() {
        isLastAppendDue = false;
        checkpoints.orFail(journal::syncLastAppend);
    }

    void sync() {
        commits.drain();
        checkpoints.orFail(journal::sync);
    }

    /** Asks the engine behind to free the space of a range, once it has all that was written until now. */
    void reclaim(byte[] from, byte[] to) {
        lanes.get(Routing.laneOf(from, lanes.size())).reclaim(from, to);
    }

    private boolean isFull() {
        return tables.areFull()
                || journal.position() - sealedPosition >= JOURNAL_BYTES_PER_TABLE_BYTE * budget.usualOpenBytes();
    }

    private void sealIfFull() {
        if (sealed == null && isFull()) {
            alone(() -> {
                if (sealed == null && isFull()) {
                    checkpointLater(seal());
                }
            });
        }
    }

    /** Has the open tables checkpointed, unless a checkpoint is under way. Does not wait. */
    void checkpointSoon() {
        if (sealed == null && journal.position() != sealedPosition && !isSealDue.getAndSet(true)) {
            checkpoints.later(
                    () -> {
                        isSealDue.set(false);
                        sealIfChanged();
                    },
                    0);
        }
    }

    private void sealIfChanged() {
        alone(() -> {
            if (sealed == null) {
                checkpointLater(seal());
            }
        });
    }

    private void checkpointLater(@Nullable Sealed due) {
        if (due != null) {
            checkpoints.later(() -> checkpoint(due), 0);
        }
    }

    /**
     * Seals the open tables. The caller holds the write lock, and no tables are sealed yet. Returns null if there is
     * nothing for a checkpoint to do.
     */
    private @Nullable Sealed seal() {
        // After a failure the tables may lack batches of the journal.
        checkpoints.checkSound();
        commits.drain();
        long position = journal.position();
        List<Runnable> reclaims = new ArrayList<>();
        lanes.forEach(lane -> lane.moveReclaimsTo(reclaims));
        if (position != sealedPosition || !reclaims.isEmpty()) {
            checkpoints.orFail(() -> {
                Sealed due = new Sealed(tables.seal(), position, position != sealedPosition, reclaims);
                sealedPosition = position;
                sealed = due;
            });
        }
        return sealed;
    }

    /** Returns when these sealed tables are in the engine behind. */
    @SuppressWarnings("ReferenceEquality")
    private void checkpoint(@Nullable Sealed due) {
        if (due != null && due == sealed) {
            checkpoints.inTurn(() -> {
                if (due == sealed) {
                    writeBehind(due);
                }
            });
        }
    }

    private void writeBehind(Sealed due) {
        JournalPosition before = stored;
        JournalPosition after = before == null ? null : before.at(due.position);
        if (due.isWritten) {
            // A journal that ends before the stored position counts as damaged.
            journal.sync();
            checkpoints.write(due.tables, after == null ? _ -> {} : after::addTo);
        }
        stored = after;
        tables.release(due.tables);
        sealed = null;
        journal.release(due.position);
        due.reclaims.forEach(Runnable::run);
    }

    /** Returns when all that was written before is in the engine behind. Writers go on meanwhile. */
    void flush() {
        checkpoint(sealed);
        alone(() -> {
            checkpoint(sealed);
            var _ = seal();
        });
        checkpoint(sealed);
    }

    /** Works on the engine behind while that has all that was written, and writers wait. */
    void withEmptyTables(Runnable work) {
        // This first flush does most of the work while the shards can still write.
        flush();
        alone(() -> {
            flush();
            checkpoints.inTurn(work);
        });
    }

    private void alone(Runnable work) {
        writing.writeLock().lock();
        try {
            work.run();
        } finally {
            writing.writeLock().unlock();
        }
    }

    /** How much a start would replay. */
    long journalBytes() {
        JournalPosition from = stored;
        return from == null ? 0 : Math.max(0, journal.position() - from.position());
    }

    long diskBytes() {
        return journal.diskBytes();
    }

    /** Drops the tables. No checkpoint runs or begins any more. */
    void close() {
        alone(() -> {
            tables.close();
            journal.close();
        });
    }
}
