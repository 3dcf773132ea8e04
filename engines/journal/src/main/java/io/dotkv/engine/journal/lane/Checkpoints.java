package io.dotkv.engine.journal.lane;

import io.dotkv.engine.journal.table.Memtable;
import io.dotkv.engine.journal.table.MergedTables;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.provider.EngineSettings;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The single writer of the engine behind, which all lanes share. After a failure of any write, here or in the journal,
 * nothing is written any more: what the disk has is known only to the next start.
 *
 * <p>Any thread.
 */
final class Checkpoints {
    private static final Logger LOG = LoggerFactory.getLogger(Checkpoints.class);

    /** A smaller part is not worth a thread and a file. */
    private static final long MIN_PART_BYTES = 1 << 20;

    private final Engine behind;
    private final Scheduler background;
    private final Clock clock;
    private final int lanes;
    private final Lock lock = new ReentrantLock(true);
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private final AtomicInteger waitingWriters = new AtomicInteger();
    private final AtomicLong waitedNanos = new AtomicLong();
    private final AtomicLong count = new AtomicLong();
    private volatile boolean isClosed;
    private volatile boolean isDiskFull;
    private volatile long spareDiskBytes;

    Checkpoints(Engine behind, JournalPorts ports, int lanes) {
        this.lanes = lanes;
        this.behind = behind;
        this.background = ports.background();
        this.clock = ports.clock();
    }

    /** Runs work that writes the engine behind, while no other does. */
    void inTurn(Runnable work) {
        lock.lock();
        try {
            checkSound();
            orFail(work);
        } finally {
            lock.unlock();
        }
    }

    /** Runs work whose failure ends all writing. */
    void orFail(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | Error e) {
            throw failed(e);
        }
    }

    /** Writes tables of different lanes and the records that follow their keys, durably and as one batch. In turn. */
    void write(List<Memtable> tables, Consumer<Engine.Changes> records) {
        MergedTables merged = new MergedTables(tables);
        Engine.Batch batch = Engine.Batch.sorted(changes -> {
            merged.applyTo(changes);
            records.accept(changes);
        });
        tables.forEach(table -> batch.frees(table.freedBytes()));
        batch.splitAt(merged.splits(EngineSettings.checkpointParts(lanes), MIN_PART_BYTES));
        behind.write(batch, true);
        lookAtDisk();
        count.addAndGet(tables.stream().filter(table -> !table.isEmpty()).count());
    }

    /** Each checkpoint looks too: fast writers fill a small reserve between two looks of a timer. */
    synchronized void lookAtDisk() {
        isDiskFull = behind.isDiskFull();
        spareDiskBytes = behind.spareDiskBytes();
    }

    long spareDiskBytes() {
        return spareDiskBytes;
    }

    boolean isDiskFull() {
        return isDiskFull;
    }

    void reclaim(byte[] from, byte[] to) {
        behind.reclaim(from, to);
    }

    /** Runs work on the background thread. When it fails, the next write does. */
    void later(Runnable work, long delayNanos) {
        var _ = background.schedule(
                () -> {
                    if (isSound()) {
                        try {
                            work.run();
                        } catch (EngineException e) {
                            if (!isClosed) {
                                LOG.error("A checkpoint failed; the journal keeps its writes: {}", e.getMessage());
                            }
                        }
                    }
                },
                delayNanos);
    }

    /** Runs work for which a writer has to wait. */
    void stalling(Runnable work) {
        long startNanos = clock.monotonicNanos();
        waitingWriters.incrementAndGet();
        try {
            work.run();
        } finally {
            waitingWriters.decrementAndGet();
            waitedNanos.addAndGet(clock.monotonicNanos() - startNanos);
        }
    }

    boolean isStalled() {
        return waitingWriters.get() > 0;
    }

    long stalledNanos() {
        return waitedNanos.get();
    }

    long count() {
        return count.get();
    }

    boolean isSound() {
        return failure.get() == null;
    }

    /** @throws EngineException with the first failure, if there was one */
    void checkSound() {
        Throwable first = failure.get();
        if (first != null) {
            throw failed(first);
        }
    }

    /** Ends all writing. Returns what is to be thrown: the first failure, of which later ones may be the result. */
    EngineException failed(Throwable cause) {
        Throwable earlier = failure.compareAndExchange(null, cause);
        Throwable first = earlier == null ? cause : earlier;
        String why = first instanceof EngineException
                ? String.valueOf(first.getMessage())
                : "unexpected error in the engine: " + first;
        return first instanceof DamagedDataException
                ? new DamagedDataException(why, first)
                : new EngineException(why, first);
    }

    /** Waits for the work that runs, and refuses all later one. */
    void close() {
        lock.lock();
        try {
            isClosed = true;
            failure.compareAndSet(null, closed());
        } finally {
            lock.unlock();
        }
    }

    static EngineException closed() {
        return new EngineException("the engine is closed");
    }
}
