package io.dotkv.redis.script;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.dotkv.kernel.system.WorkerThread;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads on which scripts compute. They exist only while there are scripts. A thread that does not return from
 * native code cannot be ended, so another takes its place, up to twice the usual number in all. Any thread.
 */
final class ScriptThreads implements Executor {

    static final int USUAL = Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 2, 8);

    private static final long IDLE_SECONDS = 10;

    /** Only the compiler recurses on the native stack, by at most 200 levels. */
    private static final long STACK_BYTES = 4 << 20;

    private final ThreadPoolExecutor pool = new ThreadPoolExecutor(
            USUAL,
            2 * USUAL,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new ThreadFactoryBuilder()
                    .setNameFormat("dotkv-script-%d")
                    .setThreadFactory(task -> new WorkerThread(task, "", STACK_BYTES))
                    .build());
    private int stuck;

    ScriptThreads() {
        pool.allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable step) {
        pool.execute(step);
    }

    /** Counts a thread that is stuck, or with -1 one that has returned after all. */
    synchronized void countStuck(int change) {
        stuck += change;
        pool.setCorePoolSize(USUAL + Math.min(stuck, USUAL));
    }
}
