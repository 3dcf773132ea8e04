package io.dotkv.storage.system;

import io.dotkv.kernel.system.WorkerThread;
import io.dotkv.storage.shard.Shard;
import io.dotkv.storage.shard.ShardDriver;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a shard on its own daemon thread. Work crosses between it and the event loops in batches: a loop wakes the shard
 * when its turn is over, and the shard gives a loop the news of a batch as one task.
 *
 * <p>A {@link WorkerThread} that finds the shard idle computes the waiting tasks itself. So a call of a script costs no
 * switch of threads. Only the shard's own thread writes.
 */
public final class ThreadDriver implements ShardDriver {
    private static final long STOP_MILLIS = TimeUnit.SECONDS.toMillis(30);

    private final String name;
    private final Supplier<Executor> endOfTurn;
    private final Executor loop;
    private volatile @Nullable Thread thread;
    private volatile @Nullable Shard driven;

    /** Held for each step of the shard. */
    private final ReentrantLock steps = new ReentrantLock();

    /** Whether a worker has computed a batch that is to be committed. Under the lock. */
    private boolean isComputed;

    /** Whether the thread waits or is about to, and nobody has set out to wake it, which is a system call. */
    private final AtomicBoolean idle = new AtomicBoolean();

    /**
     * @param name the thread's name
     * @param endOfTurn gives what runs a task when the calling thread has submitted all that it has at present
     * @param loop runs the news of batches, in order
     */
    public ThreadDriver(String name, Supplier<Executor> endOfTurn, Executor loop) {
        this.name = name;
        this.endOfTurn = endOfTurn;
        this.loop = loop;
    }

    @Override
    public void start(Shard shard) {
        driven = shard;
        thread = Thread.ofPlatform().daemon().name(name).start(() -> run(shard));
    }

    @Override
    public void wake() {
        if (idle.get() && !computeHere() && idle.compareAndSet(true, false)) {
            runOn(endOfTurn.get(), () -> LockSupport.unpark(thread));
        }
    }

    /** Returns whether nothing is left to do for the shard's thread. */
    private boolean computeHere() {
        Shard shard = driven;
        if (shard == null || !WorkerThread.isCurrent() || steps.isHeldByCurrentThread() || !steps.tryLock()) {
            return false;
        }
        try {
            isComputed = isComputed || (!shard.isOver() && shard.compute());
            return !isComputed && !shard.hasWork() && !shard.isOver();
        } finally {
            steps.unlock();
        }
    }

    @Override
    public boolean mayCommitHere() {
        return Thread.currentThread().equals(thread);
    }

    @Override
    public void deliver(Runnable news) {
        runOn(loop, news);
    }

    private static void runOn(Executor executor, Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException stopped) {
            task.run();
        }
    }

    /** The lock stays taken when the shard has ended, so that no worker runs a further step. */
    @SuppressWarnings("LockNotBeforeTry")
    private void run(Shard shard) {
        steps.lock();
        try {
            while (isComputed || !shard.isOver()) {
                if (isComputed || shard.compute()) {
                    isComputed = false;
                    shard.commit();
                } else {
                    awaitWork(shard);
                }
                if (!isComputed) {
                    shard.upkeepIfDue();
                }
            }
            shard.finish();
        } catch (RuntimeException | Error e) {
            shard.breakOff(e);
        }
    }

    private void awaitWork(Shard shard) {
        idle.set(true); // Before the last look for work, so that no wake-up is lost.
        if (!shard.hasWork() && !shard.isOver()) {
            long nanos = shard.untilUpkeepNanos();
            steps.unlock();
            LockSupport.parkNanos(shard, nanos);
            steps.lock();
        }
        idle.set(false);
    }

    @Override
    public void stop() {
        Thread started = thread;
        if (started == null) {
            return;
        }
        LockSupport.unpark(started);
        try {
            started.join(STOP_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
