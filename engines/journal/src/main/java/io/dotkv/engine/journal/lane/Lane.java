package io.dotkv.engine.journal.lane;

import io.dotkv.engine.journal.table.EncodedBatch;
import io.dotkv.engine.journal.table.Memtable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The writer's side of the memtables of one shard. Writers hold its {@link #lock}, which the shard nearly always finds
 * free.
 *
 * <p>The engine behind can give back space only when it knows of the deletions, also if no more writes come. So a lane
 * that has deleted much and then rests asks for a checkpoint.
 */
final class Lane {
    private static final long REST_NANOS = 2_000_000_000L;
    private static final int MANY_DELETIONS = 200;
    private static final long MANY_FREED_BYTES = 256 << 10;

    private final int number;
    private final Memtables tables;
    private final Checkpoints checkpoints;
    private final Runnable checkpoint;
    private final Lock lock = new ReentrantLock();
    private final EncodedBatch buffer = new EncodedBatch();
    private final List<Runnable> reclaims = new ArrayList<>();
    private boolean isWatched;

    /** @param checkpoint asks for a checkpoint. It is called without the lock */
    Lane(int number, Memtables tables, Checkpoints checkpoints, Runnable checkpoint) {
        this.number = number;
        this.tables = tables;
        this.checkpoints = checkpoints;
        this.checkpoint = checkpoint;
    }

    void lock() {
        lock.lock();
    }

    void unlock() {
        lock.unlock();
    }

    /** Where a writer encodes its batch. Only while it holds the lock. */
    EncodedBatch buffer() {
        return buffer;
    }

    /** Passes the range on when the engine behind has all that was written until now. */
    void reclaim(byte[] from, byte[] to) {
        locked(() -> {
            reclaims.add(() -> checkpoints.reclaim(from, to));
            watchDeletions();
        });
    }

    /** Hands over what is to be done after the checkpoint of the open table. */
    void moveReclaimsTo(List<Runnable> due) {
        locked(() -> {
            due.addAll(reclaims);
            reclaims.clear();
        });
    }

    /** Under the lock, after a change. */
    void watchDeletions() {
        Memtable open = open();
        int deletions = open.deletions();
        if (!isWatched
                && (deletions >= MANY_DELETIONS || open.freedBytes() >= MANY_FREED_BYTES || !reclaims.isEmpty())) {
            isWatched = true;
            checkpoints.later(() -> checkpointIfAtRest(open, deletions), REST_NANOS);
        }
    }

    private void checkpointIfAtRest(Memtable watched, int deletions) {
        boolean isAtRest;
        lock.lock();
        try {
            isAtRest = open().equals(watched) && watched.deletions() == deletions;
        } finally {
            lock.unlock();
        }
        if (isAtRest) {
            checkpoint.run();
        }
        locked(() -> {
            isWatched = false;
            watchDeletions();
        });
    }

    private Memtable open() {
        return tables.all().get(number).open();
    }

    void locked(Runnable work) {
        lock.lock();
        try {
            work.run();
        } finally {
            lock.unlock();
        }
    }
}
