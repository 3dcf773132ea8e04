package io.dotkv.redis.script;

import com.google.common.primitives.Longs;
import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandSpec.Flag;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Runs the scripts and functions of sessions. Any thread. */
final class ScriptRunner {

    private static final Reply NO_WRITES =
            new Reply.Failed("ERR Write commands are not allowed from read-only scripts.");

    private final RunningScripts running;
    private final Interpreters interpreters;
    private final boolean isOn;

    /** @param function the name under which a library has registered the function to call; empty for a script */
    record Callee(LuaScript script, String function, ScriptMode mode) {

        boolean isReadOnly() {
            return mode == ScriptMode.READ_ONLY;
        }
    }

    ScriptRunner(ScriptLimits limits, RunningScripts running, boolean isOn) {
        this.running = running;
        this.isOn = isOn;
        this.interpreters = new Interpreters(limits, ScriptClocks.SYSTEM);
    }

    long heldBytes() {
        return interpreters.heldBytes();
    }

    boolean isOn() {
        return isOn;
    }

    /**
     * Lists a script as running that this node has forwarded to the home, so that a {@code SCRIPT KILL} at this node
     * finds it. Returns the action that removes it from the list.
     */
    Runnable list(RunningScript run) {
        running.add(run);
        return () -> running.remove(run);
    }

    void requireOn() {
        CommandException.unless(isOn, "ERR scripts are switched off on this node by --redis-no-scripts");
    }

    /**
     * Checks the user's roles and quota, and audits the request, before a script runs. The checks of its commands are
     * not enough, because a script may use no key at all.
     */
    CompletionStage<Void> admit(Session session) {
        requireOn();
        return require(session, roleOf(session));
    }

    static CompletionStage<Void> require(Session session, Access.Role role) {
        CompletableFuture<Result<Boolean>> allowed = new CompletableFuture<>();
        session.caller().start(new Operation.Authorize(List.of(role.anywhere())), allowed::complete);
        return session.caller().onScheduler(allowed).thenAccept(Errors::orThrow);
    }

    static Access.Role roleOf(Session session) {
        return session.context().caller().has(Access.Role.READ.anywhere()) ? Access.Role.READ : Access.Role.WRITE;
    }

    static String userOf(Session session) {
        return session.context().caller().name();
    }

    /** Compiles a script, and replies OK. For a library, the reply has the declarations of its functions. */
    CompletionStage<Reply> compile(Session session, LuaScript script) {
        requireOn();
        return interpreters.run(userOf(session), script, null, session.scheduler());
    }

    /** Runs the script or function of a request that has passed {@link #admit}. */
    CompletionStage<Reply> run(Callee callee, int keyCount, Session session, Request request, Keyspace keyspace) {
        List<Bytes> words = request.words();
        boolean isReadOnly = callee.isReadOnly() || asksReadOnly(session, request);
        if (!isReadOnly && callee.mode() == ScriptMode.NEEDS_ROOM && session.isDatabaseFull()) {
            return CompletableFuture.completedFuture(Reply.OOM);
        }
        RunningScript run = new RunningScript(session, callee.function(), request, null);
        Invocation invocation = new Invocation(
                words.subList(3, 3 + keyCount),
                words.subList(3 + keyCount, words.size()),
                (int) session.caller().random().nextLong(),
                call -> writes(session, call) && (isReadOnly || !run.beginWrite())
                        ? CompletableFuture.completedFuture(NO_WRITES)
                        : session.call(keyspace, call).thenApply(run::noteReply),
                callee.function(),
                run::killedBy,
                keyspace::undoIfPossible);
        CompletionStage<Reply> result = interpreters.run(run.user(), callee.script(), invocation, session.scheduler());
        running.add(run);
        return result.whenComplete((_, _) -> running.remove(run)).thenApply(run::withCause);
    }

    /** The oldest running script or function of the session's user. An administrator sees those of all users. */
    Optional<RunningScript> oldest(Session session, boolean isFunction) {
        boolean seesAll = session.context().caller().has(Access.Role.ADMIN.anywhere());
        return running.stream()
                .filter(run -> run.isFunction() == isFunction
                        && run.isNear(session)
                        && (seesAll || run.user().equals(userOf(session))))
                .min(Comparator.comparingLong(RunningScript::beganNanos));
    }

    CompletionStage<Reply> kill(Session session, Request request, boolean isFunction) {
        return admit(session).thenCompose(_ -> {
            RunningScript run = oldest(session, isFunction)
                    .orElseThrow(() -> new CommandException(
                            running.busyError(session).orElse("NOTBUSY No scripts in execution right now.")));
            var atHome = run.atHome();
            if (atHome != null) {
                return atHome.apply(session, request).thenApply(reply -> {
                    if (reply.equals(Reply.OK)) {
                        run.kill();
                    }
                    return reply;
                });
            }
            return CompletableFuture.completedFuture(
                    run.kill()
                            ? Reply.OK
                            : new Reply.Failed(
                                    "UNKILLABLE The script has already written. It ends at its time limit."));
        });
    }

    static boolean asksReadOnly(Session session, Request request) {
        CommandSpec own = session.commands().find(request.words().getFirst());
        return own != null && own.has(Flag.READONLY);
    }

    /** @param notANumber the error for a count that is no number */
    static int keyCount(Request request, String notANumber) {
        Long count = Longs.tryParse(Argument.shown(request.words().get(2)));
        if (count == null) {
            throw new CommandException(notANumber);
        }
        CommandException.unless(
                count <= request.words().size() - 3, "ERR Number of keys can't be greater than number of args");
        CommandException.unless(count >= 0, "ERR Number of keys can't be negative");
        return count.intValue();
    }

    private static boolean writes(Session session, Request call) {
        CommandSpec command = session.commands().find(call.words().getFirst());
        return command != null && (command.has(Flag.WRITE) || command.has(Flag.EFFECT));
    }
}
