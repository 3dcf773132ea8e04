package io.dotkv.engine.journal.lane;

import io.dotkv.engine.journal.table.EncodedBatch;
import io.dotkv.engine.journal.table.Memtable;
import io.dotkv.engine.journal.wal.Journal;
import io.dotkv.storage.api.engine.Engine;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The journal and the memtables of the partitions of one shard.
 *
 * <p>A table is sealed when it is full, when its part of the journal is twice as long as that, or when it has deleted
 * much and then rests. Its checkpoint takes the other lanes along that are at least half full, so the engine behind
 * gets batches of the same size from any number of lanes. Writers hold {@link #lock}, which the shard nearly always
 * finds free. Readers take none.
 */
final class Lane {
    /** Small synced batches take a block of the journal each. */
    private static final int JOURNAL_BYTES_PER_TABLE_BYTE = 2;

    private static final long REST_NANOS = 2_000_000_000L;
    private static final long LAST_APPEND_NANOS = 1_000_000_000L;
    private static final int MANY_DELETIONS = 200;
    private static final long MANY_FREED_BYTES = 256 << 10;

    private final int number;
    private final int lanes;
    private final MemtableBudget budget;
    private final Checkpoints checkpoints;
    private final Lock lock = new ReentrantLock();
    private final EncodedBatch encoded = new EncodedBatch();
    private volatile Journal journal = Journal.discarding(0);
    private volatile @Nullable LaneTables tables;

    /** What the checkpoint of the sealed table needs. It changes after the tables do. */
    private volatile @Nullable Sealed sealed;

    private volatile long checkpointedPosition;
    private volatile boolean isLastAppendDue;
    private long sealedPosition;
    private long position;
    private boolean isDurable;
    private boolean isWatched;
    private List<Runnable> reclaims = new ArrayList<>();

    private record Sealed(Lane lane, Memtable table, LanePosition end, boolean isStored, List<Runnable> reclaims) {}

    /** Without a journal, and with no position in the engine behind, until it is told of them. */
    Lane(int number, int lanes, MemtableBudget budget, Checkpoints checkpoints) {
        this.number = number;
        this.lanes = lanes;
        this.budget = budget;
        this.checkpoints = checkpoints;
        this.tables = new LaneTables(budget.newTable(0), null);
    }

    /** The engine behind has its journal up to this position. */
    void startAt(long stored) {
        isDurable = true;
        checkpointedPosition = stored;
        sealedPosition = stored;
        position = stored;
    }

    /** Moves a batch of the journal that ends at a position into the table. Before anything else uses the lane. */
    void replay(EncodedBatch batch, long end) {
        tables().open().add(batch);
        batch.clear();
        position = end;
        if (isFull()) {
            flush();
        }
    }

    /** Goes on in this journal, after the replay. */
    void continueIn(Journal opened) {
        journal = opened;
        locked(this::watchDeletions);
    }

    void write(Engine.Batch batch, boolean sync) {
        lock.lock();
        try {
            checkpoints.checkSound();
            encoded.encode(batch);
            append(sync);
        } finally {
            encoded.clear();
            lock.unlock();
        }
    }

    private void append(boolean sync) {
        try {
            if (isFull()) {
                checkpoints.stalling(this::checkpoint);
                sealForLater();
            }
            position = journal.append(encoded.content(), sync);
            if (sync && isDurable && !isLastAppendDue) {
                isLastAppendDue = true;
                checkpoints.later(this::syncLastAppend, LAST_APPEND_NANOS);
            }
            tables().open().add(encoded);
            if (sealed == null && isFull()) {
                sealForLater();
            }
            watchDeletions();
        } catch (RuntimeException | Error e) {
            throw checkpoints.failed(e);
        }
    }

    private void syncLastAppend() {
        isLastAppendDue = false;
        try {
            journal.syncLastAppend();
        } catch (RuntimeException e) {
            throw checkpoints.failed(e);
        }
    }

    void sync() {
        try {
            journal.sync();
        } catch (RuntimeException e) {
            throw checkpoints.failed(e);
        }
    }

    /** Passes the range on when the engine behind has all that was written until now. */
    void reclaim(byte[] from, byte[] to) {
        locked(() -> {
            reclaims.add(() -> checkpoints.reclaim(from, to));
            watchDeletions();
        });
    }

    private boolean isFull() {
        return isFilledTo(1);
    }

    private boolean isFilledTo(double share) {
        return tables().open().sizeBytes() >= (long) (share * budget.tableBytes())
                || position - sealedPosition
                        >= (long) (share * JOURNAL_BYTES_PER_TABLE_BYTE * budget.usualTableBytes());
    }

    /** The engine behind can give back space only when it knows of the deletions, also if no more writes come. */
    private void watchDeletions() {
        Memtable open = tables().open();
        int deletions = open.deletions();
        if (!isWatched
                && (deletions >= MANY_DELETIONS || open.freedBytes() >= MANY_FREED_BYTES || !reclaims.isEmpty())) {
            isWatched = true;
            checkpoints.later(() -> sealIfAtRest(open, deletions), REST_NANOS);
        }
    }

    private void sealIfAtRest(Memtable watched, int deletions) {
        locked(() -> {
            isWatched = false;
            if (tables != null && checkpoints.isSound()) {
                if (sealed == null && tables().open().equals(watched) && watched.deletions() == deletions) {
                    sealForLater();
                }
                watchDeletions();
            }
        });
    }

    /** Seals the open table, unless the lane is busy. Does not wait. */
    void checkpointSoon() {
        if (lock.tryLock()) {
            try {
                if (tables != null && sealed == null && !tables().open().isEmpty()) {
                    sealForLater();
                }
            } finally {
                lock.unlock();
            }
        }
    }

    private void sealForLater() {
        seal();
        checkpoints.later(this::checkpointWithOthers, 0);
    }

    /** Without a lock, since it takes those of other lanes. */
    private void checkpointWithOthers() {
        if (sealed != null) {
            checkpoints.groupOf(this).stream()
                    .filter(lane -> !lane.equals(this) && lane.sealed == null)
                    .forEach(Lane::sealIfHalfFull);
            checkpoint();
        }
    }

    private void sealIfHalfFull() {
        locked(() -> {
            if (tables != null && sealed == null && isFilledTo(0.5)) {
                sealForLater();
            }
        });
    }

    /** Under the lock, when no table is sealed. */
    private void seal() {
        Memtable full = tables().open();
        tables = new LaneTables(budget.newTable(full.keys()), full);
        sealed = new Sealed(this, full, new LanePosition(number, lanes, position), isDurable, reclaims);
        sealedPosition = position;
        reclaims = new ArrayList<>();
    }

    /** Returns when the table that is sealed now, if any, is in the engine behind. */
    private void checkpoint() {
        if (sealed != null) {
            checkpoints.inTurn(this::writeSealed);
        }
    }

    /** Writes the sealed tables of all lanes, unless the checkpoint of another lane has taken this one along. */
    private void writeSealed() {
        if (sealed == null) {
            return;
        }
        List<Sealed> due = checkpoints.groupOf(this).stream()
                .flatMap(lane -> Stream.ofNullable(lane.sealed))
                .toList();
        List<Sealed> written =
                due.stream().filter(each -> !each.table.isEmpty()).toList();
        if (!written.isEmpty()) {
            // A journal that ends before the stored position counts as damaged.
            written.forEach(each -> each.lane.journal.sync());
            checkpoints.write(
                    written.stream().map(Sealed::table).toList(),
                    records -> written.stream().filter(Sealed::isStored).forEach(each -> each.end.addTo(records)));
        }
        due.forEach(each -> each.lane.release(each));
    }

    private void release(Sealed due) {
        tables = new LaneTables(tables().open(), null);
        checkpointedPosition = due.end.position();
        budget.retire(due.table);
        sealed = null;
        journal.release(due.end.position());
        due.reclaims.forEach(Runnable::run);
    }

    /** Returns when all that was written before is in the engine behind. Writers wait only if the caller locks. */
    void flush() {
        checkpoint();
        locked(() -> {
            if (!tables().open().isEmpty() || !reclaims.isEmpty()) {
                checkpoint();
                seal();
            }
        });
        checkpoint();
    }

    /** Keeps writers out. */
    Lock lock() {
        return lock;
    }

    private void locked(Runnable work) {
        lock.lock();
        try {
            work.run();
        } finally {
            lock.unlock();
        }
    }

    LaneTables tables() {
        LaneTables present = tables;
        if (present == null) {
            throw Checkpoints.closed();
        }
        return present;
    }

    /** The present tables; unpin them. */
    LaneTables pin() {
        LaneTables present = tables();
        while (!present.pin()) {
            present = tables();
        }
        return present;
    }

    long tableBytes() {
        return tables().sizeBytes();
    }

    /** How much a start would replay. */
    long journalBytes() {
        return isDurable ? Math.max(0, journal.position() - checkpointedPosition) : 0;
    }

    long diskBytes() {
        return journal.diskBytes();
    }

    /** Drops the tables. No checkpoint runs or begins any more. */
    void close() {
        locked(() -> {
            LaneTables last = tables;
            tables = null;
            if (last != null) {
                last.unpin();
                journal.close();
            }
        });
    }
}
