package io.dotkv.redis.script;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * The two clocks by which scripts are limited. Neither throws or allocates on the thread of a script, because native
 * code reads them there.
 *
 * @param elapsed the monotonic time
 * @param cpu the CPU time of a thread, which stands still while the thread waits for a processor
 */
record ScriptClocks(LongSupplier elapsed, ToLongFunction<Thread> cpu) {

    static final ScriptClocks SYSTEM = new ScriptClocks(System::nanoTime, Threads::cpuNanos);

    long nanos() {
        return elapsed.getAsLong();
    }

    long cpuNanos(Thread thread) {
        return cpu.applyAsLong(thread);
    }

    /** A class of its own, so that a node without scripts does not load the management library for it. */
    private static final class Threads {

        private static final ThreadMXBean BEAN = ManagementFactory.getThreadMXBean();

        static long cpuNanos(Thread thread) {
            return thread.equals(Thread.currentThread())
                    ? BEAN.getCurrentThreadCpuTime()
                    : BEAN.getThreadCpuTime(thread.threadId());
        }
    }
}
