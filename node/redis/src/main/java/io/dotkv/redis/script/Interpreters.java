package io.dotkv.redis.script;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.ByteBudget;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The threads and the memory in which the scripts of a node run. Threads exist only while there are scripts. Their
 * queue is bounded by the memory, of which each script takes a part when it arrives. Any thread.
 */
final class Interpreters {

    private static final int THREADS = Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 2, 8);
    private static final long IDLE_SECONDS = 10;

    /** Only the compiler recurses on the native stack, by at most 200 levels. */
    private static final long STACK_BYTES = 4 << 20;

    private final ScriptLimits limits;
    private final LongSupplier nanos;
    private final ByteBudget memory;
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform()
                    .daemon()
                    .name("dotkv-script-", 0)
                    .stackSize(STACK_BYTES)
                    .factory());

    /** @param nanos monotonic; neither throws nor allocates */
    Interpreters(ScriptLimits limits, LongSupplier nanos) {
        this.limits = limits;
        this.nanos = nanos;
        this.memory = new ByteBudget(limits.memoryBytes());
        threads.allowCoreThreadTimeOut(true);
    }

    /**
     * A {@link CommandException}, thrown or as the end of the stage, says that nothing of the script has run.
     *
     * @param invocation null if the script is only compiled, which replies OK
     */
    CompletionStage<Reply> run(LuaScript script, @Nullable Invocation invocation) {
        return new ScriptRun(script, invocation, new ScriptBudget(limits, memory, nanos), threads).start();
    }
}
