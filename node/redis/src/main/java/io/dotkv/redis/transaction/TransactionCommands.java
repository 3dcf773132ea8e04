package io.dotkv.redis.transaction;

import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.MemoryAccount;
import io.dotkv.redis.Request;
import io.dotkv.redis.session.ClientProgram;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandSpec.Flag;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.Handler;
import io.dotkv.redis.session.KeyPositions;
import io.dotkv.redis.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;

public final class TransactionCommands {

    private TransactionCommands() {}

    /** How many keys a client watches. On the session's scheduler. */
    public static int watchedKeys(Session session) {
        return session.state(WatchedKeys.class)
                .map(watched -> watched.keys().size())
                .orElse(0);
    }

    public static void addTo(CommandTable table) {
        // While a script runs for too long, the node refuses commands with the error BUSY, unless they have the flag
        // WHILE_BUSY. MULTI and WATCH have it, because a client may send a whole transaction without awaiting replies.
        // If the script ended just after MULTI was refused, the later commands would run outside a transaction. After a
        // refused WATCH, the transaction would run without its check.
        table.add(CommandSpec.local(
                "multi",
                1,
                Handler.immediate(TransactionCommands::multi),
                Flag.NO_SCRIPT,
                Flag.NO_MULTI,
                Flag.WHILE_BUSY));
        table.add(CommandSpec.local("exec", 1, TransactionCommands::exec, Flag.NO_SCRIPT, Flag.UNQUEUED));
        table.add(CommandSpec.local(
                "discard",
                1,
                Handler.immediate(TransactionCommands::discard),
                Flag.NO_SCRIPT,
                Flag.UNQUEUED,
                Flag.WHILE_BUSY));
        table.add(CommandSpec.local(
                "unwatch", 1, Handler.immediate(TransactionCommands::unwatch), Flag.NO_SCRIPT, Flag.WHILE_BUSY));
        Handler.Local watch = (session, request) -> WatchedKeys.of(session).watch(session, request.after(0));
        table.add(new CommandSpec(
                "watch",
                -2,
                Set.of(Flag.NO_SCRIPT, Flag.NO_MULTI, Flag.WHILE_BUSY),
                KeyPositions.range(1, -1, 1),
                watch));
    }

    /** Runs the transaction of another node's client, whose requests are known commands of the right arity. */
    public static CompletionStage<Reply> runForwarded(Session session, ClientProgram program) {
        List<Queued> all = new ArrayList<>(program.requests().size());
        int selected = program.database();
        for (Request request : program.requests()) {
            CommandSpec command = Objects.requireNonNull(
                    session.commands().find(request.words().getFirst()));
            all.add(Queued.of(command, request, selected, session.databases()));
            selected = all.getLast().selectedAfter();
        }
        return new TransactionRun(session, all, WatchedKeys.forwarded(program.watched())).start();
    }

    private static Reply multi(Session session, Request request) {
        session.queueing(new QueuedRequests(session));
        return Reply.OK;
    }

    private static Reply discard(Session session, Request request) {
        CommandException.unless(session.queueing() != null, "ERR DISCARD without MULTI");
        session.queueing(null);
        return unwatch(session, request);
    }

    private static Reply unwatch(Session session, Request request) {
        WatchedKeys.of(session).clear();
        return Reply.OK;
    }

    private static CompletionStage<Reply> exec(Session session, Request request) {
        if (!(session.queueing() instanceof QueuedRequests queue)) {
            throw new CommandException("ERR EXEC without MULTI");
        }
        session.queueing(null);
        WatchedKeys watched = WatchedKeys.of(session).take();
        return session.caller().guard(() -> exec(session, queue, watched)).whenComplete((_, _) -> watched.release());
    }

    private static CompletionStage<Reply> exec(Session session, QueuedRequests queue, WatchedKeys watched) {
        CommandException.unless(!queue.isSpoiled(), "EXECABORT Transaction discarded because of previous errors.");
        TransactionRun run = new TransactionRun(session, queue.all(), watched);
        if (queue.lacksRoom()) {
            throw new CommandException("EXECABORT Transaction discarded because of: " + Reply.OOM.text());
        }
        MemoryAccount.Reservation held = session.databases().settings().memory().requests().new Reservation();
        held.resize(Request.COPIES * queue.sizeBytes());
        return session.caller().guard(run::start).whenComplete((_, _) -> held.release());
    }
}
