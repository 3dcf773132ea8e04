package io.dotkv.redis.transaction;

import com.google.common.collect.Lists;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Key;
import io.dotkv.redis.database.Database;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.Replies;
import io.dotkv.redis.database.Requester;
import io.dotkv.redis.database.Scope;
import io.dotkv.redis.session.ClientProgram;
import io.dotkv.redis.session.CommandObserver.Source;
import io.dotkv.redis.session.CommandSpec.Flag;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.RunCommands;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Runs one {@code EXEC}, on the session's scheduler. A transaction is one program in the database of its keys. Without
 * watched keys, it runs as a pipeline instead, with no isolation, in two cases: if it uses several available databases,
 * or if it only reads, and has very many keys.
 */
final class TransactionRun {
    /** A user who may only read holds latches for a limited time, which more keys could exceed. */
    private static final int MAX_READ_GROUPS = 1_024;

    private static final String DISCARDED = "EXECABORT Transaction discarded because ";

    private final Session session;
    private final List<Queued> all;
    private final WatchedKeys watched;
    private final int selectedBefore;

    /** The databases whose keys the requests use. */
    private final List<Integer> used;

    /** The first of the used databases, or else the selected database. */
    private final Database database;

    /** @throws CommandException if the transaction needs an isolation that its databases cannot give */
    TransactionRun(Session session, List<Queued> all, WatchedKeys watched) {
        this.session = session;
        this.all = all;
        this.watched = watched;
        this.selectedBefore = session.database();
        this.used =
                all.stream().flatMapToInt(Queued::databases).distinct().boxed().toList();
        this.database = session.databases().get(used.isEmpty() ? selectedBefore : used.getFirst());
        CommandException.unless(
                watched.canHoldIn(database.number()), DISCARDED + "a WATCH has failed, or was for the other database.");
        if (used.size() > 1) {
            CommandException.unless(
                    watched.keys().isEmpty(), DISCARDED + "after WATCH all its keys must be in one database.");
            CommandException.unless(
                    used.stream().noneMatch(session.caller()::isStrict),
                    DISCARDED + "it has keys in the strict database and in another one."
                            + Errors.inStrict(session.databases().strictNumber()));
            used.forEach(number -> session.databases().requireOpen(session.caller(), number));
        }
    }

    /** Runs the transaction. A {@code SELECT} in it stays in effect only if {@code EXEC} replies with results. */
    CompletionStage<Reply> start() {
        return session.caller().guard(this::run).thenApply(reply -> {
            session.select(
                    reply instanceof Reply.Items && !all.isEmpty()
                            ? all.getLast().selectedAfter()
                            : selectedBefore);
            return reply;
        });
    }

    private CompletionStage<Reply> run() {
        Scope scope = new Scope(
                Stream.concat(
                                watched.keys().stream().map(Key::bytes),
                                all.stream().flatMap(each -> each.keys().stream()))
                        .toList(),
                false,
                all.stream().anyMatch(each -> !each.command().has(Flag.READONLY)));
        if (used.size() > 1
                || (!database.isStrict()
                        && watched.keys().isEmpty()
                        && !scope.writes()
                        && scope.groups().size() > MAX_READ_GROUPS)) {
            session.databases().requireOpen(session.caller(), database.number());
            long millis = session.databases().clock().wallMillis();
            return inOrder(commands -> runApart(commands, millis), each -> runApart(each, millis));
        }
        if (scope.writes() && !watched.keys().isEmpty()) {
            // The undone writes would end the transaction's own watch.
            session.caller().room().neverGiveWay();
        }
        boolean isOneStep = all.stream().allMatch(each -> each.command().onOneKey(each.request()) != null);
        Scope latched = isOneStep && !watched.keys().isEmpty() ? scope : scope.ofTransaction(isOneStep);
        if (!watched.keys().isEmpty() && !database.isStrict()) {
            // Without latches, a key could change between its check and the writes.
            latched = latched.latchable();
        }
        if (used.isEmpty() && watched.keys().isEmpty()) {
            return database.run(session.caller(), latched, this::runIsolated);
        }
        ClientProgram sent =
                new ClientProgram(selectedBefore, Lists.transform(all, Queued::request), true, watched.versions());
        return session.runProgram(sent, database, latched, this::runIsolated);
    }

    private CompletionStage<Reply> runIsolated(Keyspace keyspace) {
        return watched.areUnchanged(keyspace)
                .thenCompose(holds -> holds
                        ? inOrder(
                                commands -> {
                                    keyspace.stepsOf(null);
                                    return keyspace.run(commands);
                                },
                                each -> runInside(keyspace, each))
                        : CompletableFuture.completedFuture(Reply.NIL_ARRAY));
    }

    private CompletionStage<Reply> runInside(Keyspace keyspace, Queued each) {
        return session.runInside(keyspace, each.command(), each.request());
    }

    /** Runs commands that have one key each, in the selected database and without latches. */
    private CompletionStage<List<Reply>> runApart(List<Command> commands, long millis) {
        Scope unlatched = new Scope(List.of(commands.getFirst().key().bytes()), true, true).at(millis);
        return session.databases()
                .get(session.database())
                .run(
                        session.caller(),
                        unlatched,
                        keyspace -> keyspace.run(commands).thenApply(Reply::array))
                .thenApply(reply ->
                        reply instanceof Reply.Items each ? each.items() : Collections.nCopies(commands.size(), reply));
    }

    /** Runs one request of a transaction without isolation, as the request would run outside of a transaction. */
    private CompletionStage<Reply> runApart(Queued each, long millis) {
        Database own = each.usesKeys() ? session.databases().get(each.database()) : database;
        return session.caller()
                .guard(() -> each.namesAnotherDatabase()
                        ? session.run(each.command(), each.request())
                        : own.run(
                                session.caller(),
                                each.command().scopeOf(each.request()).at(millis),
                                keyspace -> runInside(keyspace, each)));
    }

    /**
     * Runs the requests in order. Consecutive commands that have one key each are sent together. Between steps, the
     * event loop serves other clients.
     */
    private CompletionStage<Reply> inOrder(
            Function<List<Command>, CompletionStage<List<Reply>>> runCommands,
            Function<Queued, CompletionStage<Reply>> runOther) {
        // A transaction runs again from its beginning after a conflict, so undo any SELECT of the earlier run.
        session.select(selectedBefore);
        Replies replies = new Replies(session.databases(), session.caller());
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
                    CompletionStage<List<Reply>> some = commands.isEmpty()
                            ? selectOrRun(rest.getFirst(), runOther).thenApply(List::of)
                            : runCommands.apply(commands);
                    return some.thenApplyAsync(
                            more -> {
                                ended(rest, more, session.nowNanos() - beganNanos);
                                more.forEach(replies::add);
                                return true;
                            },
                            session.scheduler()::execute);
                })
                .whenComplete((_, _) -> replies.release())
                .thenApply(_ -> Reply.array(replies.list()));
    }

    private CompletionStage<Reply> selectOrRun(Queued each, Function<Queued, CompletionStage<Reply>> runOther) {
        if (!each.selects()) {
            return runOther.apply(each);
        }
        session.select(each.selectedAfter());
        return CompletableFuture.completedFuture(Reply.OK);
    }

    private void ended(List<Queued> steps, List<Reply> replies, long nanos) {
        for (int at = 0; at < replies.size(); at++) {
            Queued step = steps.get(at);
            session.ended(Source.TRANSACTION, step.command(), step.request(), replies.get(at), nanos / replies.size());
        }
    }
}
