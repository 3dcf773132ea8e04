package io.dotkv.engine.journal.lane;

import io.dotkv.engine.journal.table.EncodedBatch;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Lets many threads append to a journal that takes one at a time. The batches that arrive during an append form the
 * next group. One of their threads appends the group, as one frame with one sync. A thread that finds the journal free
 * appends at once, and waits for nobody.
 *
 * <p>Any thread. Batches reach the journal in the order of their arrival.
 */
final class GroupCommit {
    /** Batches are copied into one frame up to this size, which the journal can make durable with one write. */
    private static final int MAX_JOINED_BYTES = 512 << 10;

    private static final int MAX_LINGERING_BYTES = 64 << 10;

    /** Appends a frame to the journal. It is called by one thread at a time. */
    interface Appender {
        void append(MemorySegment payload, boolean sync);
    }

    private final class Group {
        final List<EncodedBatch> batches = new ArrayList<>();
        final Condition turn = lock.newCondition();
        boolean sync;
        boolean isDone;
        int lingeringBytes;

        @Nullable
        Throwable failure;
    }

    private final Appender journal;
    private final Checkpoints checkpoints;
    private final EncodedBatch joined = new EncodedBatch();
    private final Lock lock = new ReentrantLock();
    private Group next = new Group();
    private boolean isAppending;

    GroupCommit(Appender journal, Checkpoints checkpoints) {
        this.journal = journal;
        this.checkpoints = checkpoints;
    }

    /**
     * Returns when the journal has the batch. A failure ends all writing, and is thrown to each member of the group.
     *
     * @param sync whether the batch and all before it are durable when this returns
     */
    void append(EncodedBatch batch, boolean sync) {
        awaitGroup(batch, sync);
    }

    /**
     * Leaves a small batch to the next group, and returns whether it has. An unsynced frame of its own would keep the
     * journal from making the next frame durable with one write.
     */
    boolean linger(EncodedBatch batch) {
        lock.lock();
        try {
            boolean fits = batch.length() <= MAX_LINGERING_BYTES - next.lingeringBytes;
            if (fits) {
                next.lingeringBytes += batch.length();
                next.batches.add(batch.copy());
            }
            return fits;
        } finally {
            lock.unlock();
        }
    }

    /** Returns when the journal has all batches that linger. */
    void drain() {
        awaitGroup(null, false);
    }

    private void awaitGroup(@Nullable EncodedBatch batch, boolean sync) {
        Group group;
        boolean leads;
        lock.lock();
        try {
            group = next;
            if (batch != null) {
                group.batches.add(batch);
            }
            group.sync |= sync;
            while (isAppending && !group.isDone) {
                group.turn.awaitUninterruptibly();
            }
            leads = !group.isDone;
            if (leads) {
                next = new Group();
                isAppending = true;
            }
        } finally {
            lock.unlock();
        }
        if (leads) {
            lead(group);
        }
        if (group.failure != null) {
            throw checkpoints.failed(group.failure);
        }
    }

    private void lead(Group group) {
        try {
            checkpoints.checkSound();
            appendFrames(group.batches, group.sync);
        } catch (RuntimeException | Error e) {
            group.failure = e;
            // The failure is noted before the next group begins, so that no frame follows a missing one.
            throw checkpoints.failed(e);
        } finally {
            lock.lock();
            try {
                group.isDone = true;
                isAppending = false;
                next.turn.signal();
                group.turn.signalAll();
            } finally {
                lock.unlock();
            }
        }
    }

    /** A large group takes several frames. The sync of the last one covers them all. */
    private void appendFrames(List<EncodedBatch> batches, boolean sync) {
        for (int from = 0; from < batches.size(); ) {
            int to = from + 1;
            long bytes = batches.get(from).length();
            while (to < batches.size() && bytes + batches.get(to).length() <= MAX_JOINED_BYTES) {
                bytes += batches.get(to++).length();
            }
            EncodedBatch frame = batches.get(from);
            if (to > from + 1) {
                joined.join(batches.subList(from, to));
                frame = joined;
            }
            journal.append(frame.content(), sync && to == batches.size());
            from = to;
        }
    }
}
