package io.dotkv.engine.log;

import io.dotkv.storage.api.engine.CopyReason;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets writes and steps of merging change the log in turn. After a failure nothing changes it again, since only a start
 * can tell what is on the disk. Any thread.
 */
final class LogWriter {
    private static final Logger LOG = LoggerFactory.getLogger(LogWriter.class);

    private final SegmentLog log;
    private final Merger merger;
    private final Executor background;
    private final ReentrantLock turn = new ReentrantLock(true);
    private final AtomicBoolean isStepScheduled = new AtomicBoolean();
    private @Nullable String failure;
    private volatile boolean hasFailed;
    private volatile boolean isClosed;

    LogWriter(SegmentLog log, Merger merger, Executor background) {
        this.log = log;
        this.merger = merger;
        this.background = background;
    }

    /** A change of the files. */
    private interface Change<T> {
        T run() throws IOException;
    }

    void write(Engine.Batch batch, boolean sync) {
        Engine.Batch sorted = SortedChanges.of(batch);
        boolean isDue = inTurn("write", () -> {
            long before = log.segments.present().bytes();
            long deleted = log.write(sorted, sync);
            merger.written(log.segments.present().bytes() - before, Math.max(deleted, batch.freedBytes()));
            return merger.isDue();
        });
        if (isDue) {
            mergeSoon();
        }
    }

    void sync() {
        var _ = inTurn("sync", () -> {
            log.sync();
            return true;
        });
    }

    String keepCopy(LogPorts.Copies copies, CopyReason reason) {
        return inTurn("keep a copy", () -> {
            log.seal();
            String where = copies.keep(reason);
            log.begin();
            return where;
        });
    }

    /** Has the background look whether merging is due. */
    void mergeSoon() {
        if (!isClosed && !isStepScheduled.getAndSet(true)) {
            try {
                background.execute(this::step);
            } catch (RejectedExecutionException ending) {
                isStepScheduled.set(false);
            }
        }
    }

    private void step() {
        isStepScheduled.set(false);
        boolean isDue = false;
        turn.lock();
        try {
            isDue = failure == null && !isClosed && inTurn("merge", this::stepIfDue);
        } catch (EngineException e) {
            LOG.error("The engine takes no more writes: {}", e.getMessage(), e);
        } finally {
            turn.unlock();
        }
        if (isDue) {
            mergeSoon();
        }
    }

    private boolean stepIfDue() throws IOException {
        if (!merger.isDue()) {
            return false;
        }
        merger.step();
        return true;
    }

    private <T> T inTurn(String what, Change<T> change) {
        turn.lock();
        try {
            checkOpen();
            if (failure != null) {
                throw new EngineException(failure);
            }
            return carryOut("cannot " + what + " in " + log.disk, change);
        } finally {
            turn.unlock();
        }
    }

    private <T> T carryOut(String cannot, Change<T> change) {
        // Also an error of the Java machine leaves the log as failed.
        failure = cannot;
        try {
            T result = change.run();
            failure = null;
            return result;
        } catch (IOException | RuntimeException e) {
            failure = cannot + ": " + e.getMessage();
            hasFailed = true;
            throw new EngineException(failure, e);
        }
    }

    /** Any thread; does not wait for a change that is under way. */
    boolean hasFailed() {
        return hasFailed;
    }

    void checkOpen() {
        if (isClosed) {
            throw new EngineException("the engine in " + log.disk + " is closed");
        }
    }

    /** Seals the newest segment, so that the next start reads only hint files. */
    void close() {
        turn.lock();
        try {
            if (!isClosed) {
                isClosed = true;
                sealUnlessFailed();
                log.close();
            }
        } finally {
            turn.unlock();
        }
    }

    private void sealUnlessFailed() {
        try {
            if (failure == null) {
                log.seal();
                log.disk.sync();
            }
        } catch (IOException e) {
            LOG.warn(
                    "The newest segment in {} was not sealed; the next start recovers it: {}",
                    log.disk,
                    e.getMessage());
        }
    }
}
