package io.dotkv.redis.transaction;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Database;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.Replies;
import io.dotkv.redis.database.Requester;
import io.dotkv.redis.database.Scope;
import io.dotkv.redis.session.CommandObserver.Source;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandSpec.Flag;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.Handler;
import io.dotkv.redis.session.KeyPositions;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.transaction.QueuedRequests.Queued;
import io.dotkv.replication.api.RunCommands;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/** The commands of transactions. */
public final class TransactionCommands {

    private TransactionCommands() {}

    public static void addTo(CommandTable table) {
        // If its bounds got BUSY, a pipelined transaction would run in part, or unguarded.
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
        CommandException.unless(!queue.isSpoiled(), "EXECABORT Transaction discarded because of previous errors.");
        CommandException.unless(
                watched.canHoldIn(session.database()),
                "EXECABORT Transaction discarded because a WATCH has failed, or was for the other database.");
        if (queue.lacksRoom()) {
            throw new CommandException("EXECABORT Transaction discarded because of: " + Reply.OOM.text());
        }
        ByteBudget room = session.databases().room();
        long bytes = queue.sizeBytes();
        room.add(bytes);
        return session.caller()
                .guard(() -> run(session, queue.all(), watched))
                .whenComplete((_, _) -> room.release(bytes));
    }

    private static CompletionStage<Reply> run(Session session, List<Queued> all, WatchedKeys watched) {
        Scope scope = new Scope(
                Stream.concat(
                                watched.keys().stream().map(Key::bytes),
                                all.stream().flatMap(Queued::keys))
                        .toList(),
                false,
                all.stream().anyMatch(each -> !each.command().has(Flag.READONLY)));
        Database database = session.databases().get(session.database());
        if (!database.isStrict() && watched.keys().isEmpty() && scope.groups().size() > 1) {
            return unisolated(
                    session,
                    new Scope(scope.keys(), true, true)
                            .at(session.databases().clock().wallMillis()),
                    all);
        }
        boolean isOneStep = all.stream().allMatch(each -> each.command().onOneKey(each.request()) != null);
        return database.run(
                session.caller(),
                isOneStep ? scope : scope.ofScript(Bytes.EMPTY),
                keyspace -> watched.areUnchanged(keyspace)
                        .thenCompose(holds -> holds
                                ? inOrder(
                                        session,
                                        keyspace,
                                        all,
                                        each -> session.runInside(keyspace, each.command(), each.request()))
                                : CompletableFuture.completedFuture(Reply.NIL_ARRAY)));
    }

    /** As a pipeline: each request is only as isolated as it is by itself. */
    private static CompletionStage<Reply> unisolated(Session session, Scope separable, List<Queued> all) {
        Database database = session.databases().get(session.database());
        return database.run(
                session.caller(),
                separable,
                keyspace -> inOrder(
                        session,
                        keyspace,
                        all,
                        each -> session.caller()
                                .guard(() -> database.run(
                                        session.caller(),
                                        each.command().scopeOf(each.request()).at(separable.instantMillis()),
                                        own -> session.runInside(own, each.command(), each.request())))));
    }

    /** Consecutive commands on one key go to the keyspace together. Between steps, the loop serves others. */
    private static CompletionStage<Reply> inOrder(
            Session session, Keyspace keyspace, List<Queued> all, Function<Queued, CompletionStage<Reply>> runOther) {
        Replies replies = new Replies();
        return Requester.repeat(() -> {
                    List<Queued> rest = all.subList(replies.size(), all.size());
                    if (rest.isEmpty()) {
                        return CompletableFuture.completedFuture(false);
                    }
                    List<Command> commands = rest.stream()
                            .limit(RunCommands.MAX_COMMANDS)
                            .map(each -> each.command().onOneKey(each.request()))
                            .takeWhile(Objects::nonNull)
                            .toList();
                    rest.subList(0, Math.max(1, commands.size()))
                            .forEach(each -> session.began(Source.TRANSACTION, each.command(), each.request()));
                    long beganNanos = session.nowNanos();
                    keyspace.stepsOf(null);
                    CompletionStage<List<Reply>> some = commands.isEmpty()
                            ? runOther.apply(rest.getFirst()).thenApply(List::of)
                            : keyspace.run(commands);
                    return some.thenApplyAsync(
                            more -> {
                                ended(session, rest, more, session.nowNanos() - beganNanos);
                                more.forEach(replies::add);
                                return true;
                            },
                            session.scheduler()::execute);
                })
                .thenApply(_ -> Reply.array(replies.list()));
    }

    private static void ended(Session session, List<Queued> steps, List<Reply> replies, long nanos) {
        for (int at = 0; at < replies.size(); at++) {
            Queued step = steps.get(at);
            session.ended(Source.TRANSACTION, step.command(), step.request(), replies.get(at), nanos / replies.size());
        }
    }
}
