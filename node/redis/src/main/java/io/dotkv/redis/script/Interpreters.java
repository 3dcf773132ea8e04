package io.dotkv.redis.script;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.ports.Scheduler;
import java.lang.ref.Cleaner;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The threads and the memory in which the scripts of a node run. The queue of the threads
 * is bounded by the memory, of which each script takes a part when it arrives. Any thread.
 */
final class Interpreters {

    private static final Cleaner CLEANER = Cleaner.create();

    private final SandboxPool pool;
    private final ScriptLimits limits;
    private final ScriptClocks clocks;
    private final ByteBudget memory;
    private final ScriptThreads threads = new ScriptThreads();

    /** With one clock, for threads that compute all the time. */
    Interpreters(ScriptLimits limits, LongSupplier nanos) {
        this(limits, new ScriptClocks(nanos, _ -> nanos.getAsLong()));
    }

    Interpreters(ScriptLimits limits, ScriptClocks clocks) {
        this.limits = limits;
        this.clocks = clocks;
        this.memory = new ByteBudget(limits.memoryBytes());
        SandboxPool sandboxes = new SandboxPool(limits.poolBytes());
        this.pool = sandboxes;
        // A node that runs inside another program can end long before its process.
        CLEANER.register(this, () -> sandboxes.shrinkTo(0));
    }

    /**
     * A {@link CommandException}, thrown or as the end of the stage, says that nothing of the script has run.
     *
     * @param invocation null if the script is only compiled, which replies OK. A library then replies its functions
     * @param loop ends a run that does not end by itself; this is called on it
     */
    CompletionStage<Reply> run(String user, LuaScript script, @Nullable Invocation invocation, Scheduler loop) {
        ScriptBudget budget = invocation == null
                ? new ScriptBudget(limits, memory, clocks, () -> null, _ -> {})
                : new ScriptBudget(limits, memory, clocks, invocation.killedBy(), invocation.onLimit());
        ScriptSteps steps = new ScriptSteps(user, script, invocation, budget, pool);
        new ScriptRun(
                        steps,
                        call -> Objects.requireNonNull(invocation).commands().apply(call),
                        threads)
                .start(loop);
        return steps.result();
    }

    /** The memory of the running scripts and of the pool. */
    long heldBytes() {
        return memory.heldBytes() + pool.heldBytes();
    }

    /** How many runs have found no snapshot of their script. */
    long compilations() {
        return pool.compilations();
    }
}
