package io.dotkv.redis.script;

import com.google.common.collect.Lists;
import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * One run of a script, as steps from one call of a command to the next. A step resumes the {@link Sandbox}, and answers
 * what {@code sandbox.lua} asks. It is used by one thread at a time.
 */
final class ScriptSteps {

    private static final Logger LOG = LoggerFactory.getLogger(ScriptRun.class);
    private static final List<Level> LOG_LEVELS = List.of(Level.DEBUG, Level.DEBUG, Level.INFO, Level.WARN);
    private static final int MAX_LOG_LINES = 16;

    /** Why a step has stopped. */
    sealed interface Stop {}

    record Calls(Request request) implements Stop {}

    record Returns(Reply reply) implements Stop {}

    record Throws(Throwable thrown) implements Stop {}

    private final ScriptName name;
    private final LuaScript script;
    private final @Nullable Invocation invocation;
    private final ScriptBudget budget;
    private final SandboxPool pool;
    private final CompletableFuture<Reply> result = new CompletableFuture<>();
    private boolean isCompiled;
    private @Nullable Sandbox sandbox;
    private boolean isResp3;
    private int logLines;
    private long callBytes;

    /** @param invocation null if the script is only compiled */
    ScriptSteps(String user, LuaScript script, @Nullable Invocation invocation, ScriptBudget budget, SandboxPool pool) {
        this.name = new ScriptName(user, script.sha(), script.isLibrary());
        this.script = script;
        this.invocation = invocation;
        this.budget = budget;
        this.pool = pool;
    }

    String sha() {
        return name.sha();
    }

    ScriptBudget budget() {
        return budget;
    }

    CompletableFuture<Reply> result() {
        return result;
    }

    /** See {@link SandboxPool#take}. */
    CompletableFuture<@Nullable Sandbox> askPool() {
        return pool.take(name);
    }

    /** Makes a sandbox unless the pool had one. The time for this is not the script's. */
    void open(@Nullable Sandbox pooled) {
        isCompiled = pooled != null;
        if (pooled == null) {
            LuaLibrary.load();
        }
        sandbox = pooled != null ? pooled : new Sandbox(pool.roomFor(script));
    }

    /**
     * Runs a step. The budget must have been resumed.
     *
     * @param reply to the call at which the last step has stopped; null for the first step
     */
    Stop step(@Nullable Reply reply) {
        Sandbox entered = Objects.requireNonNull(sandbox);
        entered.enter(budget);
        try {
            return reply != null ? proceed(entered, reply) : isCompiled ? invoke(entered) : compile(entered);
        } catch (CommandException e) {
            return new Returns(e.reply());
        } catch (RuntimeException e) {
            return new Throws(e);
        } finally {
            entered.leave();
        }
    }

    /** Frees all, and gives the result to be completed. */
    CompletableFuture<Reply> end() {
        if (sandbox != null) {
            pool.giveBack(name, sandbox);
            sandbox = null;
        }
        budget.release();
        return result;
    }

    private Stop compile(Sandbox entered) {
        LuaStack stack = entered.stack();
        stack.reserve();
        stack.pushString(script.source());
        stack.pushNumber(ScriptLimits.MAX_SOURCE_BYTES);
        stack.pushString(Bytes.utf8(chunkName()));
        return resume(entered, 3);
    }

    private String chunkName() {
        return script.isLibrary() ? "user_function" : "user_script";
    }

    private Stop invoke(Sandbox entered) {
        LuaStack stack = entered.stack();
        stack.clear();
        if (invocation == null) {
            return script.isLibrary() ? resume(entered, 0) : new Returns(Reply.OK);
        }
        stack.pushNumber(invocation.seed());
        for (List<Bytes> words : List.of(invocation.keys(), invocation.arguments())) {
            new ToLua(stack, false).push(Reply.array(Lists.transform(words, Reply.Bulk::new)));
        }
        if (!script.isLibrary()) {
            return resume(entered, 3);
        }
        stack.pushString(Bytes.utf8(invocation.function()));
        return resume(entered, 4);
    }

    private Stop proceed(Sandbox entered, Reply reply) {
        budget.use(-callBytes);
        entered.stack().clear();
        new ToLua(entered.stack(), isResp3).push(reply);
        return resume(entered, 1);
    }

    /** Answers questions until the script ends or calls a command. */
    private Stop resume(Sandbox entered, int arguments) {
        LuaStack stack = entered.stack();
        entered.resume(arguments);
        while (true) {
            if (stack.type(1) == LuaStack.LuaType.TABLE) {
                FromLua words = new FromLua(stack, budget, isResp3);
                Request request = words.request();
                callBytes = words.bytes();
                return new Calls(request);
            }
            String question = stack.line(1);
            switch (question) {
                case "compiled" -> {
                    pool.admit(name, script, entered);
                    return invoke(entered);
                }
                case "returned" -> {
                    return new Returns(new FromLua(stack, budget, isResp3).reply());
                }
                case "raised" -> {
                    long line = (long) stack.number(3);
                    String where = line > 0 ? " script: on @" + chunkName() + ":" + line + "." : "";
                    return new Returns(new Reply.Failed(stack.line(2) + where));
                }
                case "invalid" -> {
                    return new Throws(new CommandException(stack.line(2)));
                }
                default -> {
                    Bytes answer = answer(question, stack);
                    stack.clear();
                    stack.pushString(answer);
                    entered.resume(1);
                }
            }
        }
    }

    private Bytes answer(String question, LuaStack stack) {
        switch (question) {
            case "library" -> {
                return Sandbox.source(stack.line(2));
            }
            case "sha1" -> {
                return Bytes.utf8(LuaScript.shaOf(stack.string(2, Integer.MAX_VALUE)));
            }
            case "clock" -> {
                return Argument.of(budget.spentNanos());
            }
            case "write_log" -> log(LOG_LEVELS.get((int) stack.number(2)), stack.line(3));
            case "protocol" -> isResp3 = stack.number(2) == 3;
            case "proceed" -> {}
            default -> throw new IllegalStateException("sandbox.lua asks for " + question);
        }
        return Bytes.EMPTY;
    }

    private void log(Level level, String line) {
        if (++logLines <= MAX_LOG_LINES) {
            LOG.atLevel(level).log("script {} says: {}", script.sha(), line);
        }
    }
}
