package io.dotkv.storage.system;

import io.dotkv.storage.shard.Shard;
import io.dotkv.storage.shard.ShardDriver;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a shard on its own daemon thread. Work crosses between it and the event loops in batches: a loop wakes the shard
 * when its turn is over, and the shard gives a loop the news of a batch as one task.
 */
public final class ThreadDriver implements ShardDriver {
    private static final long STOP_MILLIS = TimeUnit.SECONDS.toMillis(30);

    private final String name;
    private final Supplier<Executor> endOfTurn;
    private final Executor loop;
    private volatile @Nullable Thread thread;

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
        thread = Thread.ofPlatform().daemon().name(name).start(() -> run(shard));
    }

    @Override
    public void wake() {
        if (idle.get() && idle.compareAndSet(true, false)) {
            runOn(endOfTurn.get(), () -> LockSupport.unpark(thread));
        }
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

    private void run(Shard shard) {
        try {
            while (!shard.isOver()) {
                if (shard.compute()) {
                    shard.commit();
                } else {
                    idle.set(true); // Before the last look for work, so that no wake-up is lost.
                    if (!shard.hasWork() && !shard.isOver()) {
                        LockSupport.parkNanos(shard, shard.untilUpkeepNanos());
                    }
                    idle.set(false);
                }
                shard.upkeepIfDue();
            }
            shard.finish();
        } catch (RuntimeException | Error e) {
            shard.breakOff(e);
        }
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
