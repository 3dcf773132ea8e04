package io.dotkv.redis.script;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.commands.rdb.DumpedLibraries;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.rdb.PayloadBudget;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandSpec.Flag;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.Handler;
import io.dotkv.redis.session.KeyPositions;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.FunctionCatalog;
import io.dotkv.replication.api.FunctionCatalog.Library;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** {@code FCALL}, {@code FCALL_RO} and {@code FUNCTION}. */
final class FunctionCommands {

    private static final List<String> CHANGES = List.of("load", "delete", "flush", "restore");
    private static final List<String> HELP = List.of(
            "FUNCTION <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
            "LOAD [REPLACE] <code>: stores a library in the cluster, and replies its name.",
            "DELETE <library>: removes a library.",
            "FLUSH [ASYNC|SYNC]: removes all libraries.",
            "LIST [LIBRARYNAME <pattern>] [WITHCODE]: describes the libraries and their functions.",
            "DUMP: replies a payload with all libraries.",
            "RESTORE <payload> [APPEND|REPLACE|FLUSH]: stores the libraries of a payload.",
            "STATS: counts libraries and functions, and shows the oldest running function on this node.",
            "KILL: ends that function, unless it has written.");

    private final FunctionStore store = new FunctionStore();
    private final ScriptRunner runner;

    FunctionCommands(ScriptRunner runner) {
        this.runner = runner;
    }

    void addTo(CommandTable table) {
        KeyPositions keys = KeyPositions.counted(2);
        table.add(CommandSpec.program("fcall", -3, keys, this::call, Flag.SCRIPT, Flag.NO_SCRIPT));
        table.add(CommandSpec.program("fcall_ro", -3, keys, this::call, Flag.SCRIPT, Flag.NO_SCRIPT, Flag.READONLY));
        Handler function = new Handler.TwoWays(this::function, (session, request, _) -> {
            // A transaction can be dropped or run again, but a change of the libraries cannot be taken back.
            CommandException.unless(
                    !CHANGES.contains(Argument.option(request.words().get(1))),
                    "ERR libraries cannot be changed inside a transaction");
            return function(session, request);
        });
        table.add(new CommandSpec("function", -2, Set.of(Flag.NO_SCRIPT), KeyPositions.NONE, function)
                .servingWhileBusy("kill", "stats"));
    }

    private CompletionStage<Reply> call(Session session, Request request, Keyspace keyspace) {
        return runner.admit(session).thenCompose(_ -> store.current(session)).thenCompose(copy -> {
            ScriptRunner.Callee callee =
                    copy.callees().get(nameIn(request.words().get(1)));
            if (callee == null) {
                throw new CommandException("ERR Function not found");
            }
            int keyCount = ScriptRunner.keyCount(request, "ERR Bad number of keys provided");
            CommandException.unless(
                    callee.isReadOnly() || !ScriptRunner.asksReadOnly(session, request),
                    "ERR Can not execute a script with write flag using *_ro command.");
            return runner.run(callee, keyCount, session, request, keyspace);
        });
    }

    private CompletionStage<Reply> function(Session session, Request request) {
        Bytes subcommand = request.words().get(1);
        String action = Argument.option(subcommand);
        List<Bytes> rest = request.words().subList(2, request.words().size());
        checkArity(action, rest.size());
        Access.Role role = CHANGES.contains(action) ? Access.Role.ADMIN : ScriptRunner.roleOf(session);
        return ScriptRunner.require(session, role).thenCompose(_ -> switch (action) {
            case "load" -> load(session, request, rest);
            case "delete" -> delete(session, request, nameIn(rest.getFirst()));
            case "flush" -> flush(session, rest);
            case "restore" -> restore(session, request, rest);
            case "list" -> store.read(session).thenApply(copy -> FunctionReplies.list(copy.catalog(), rest));
            case "dump" -> store.read(session).thenApply(copy -> FunctionReplies.dump(copy.catalog()));
            case "stats" ->
                store.current(session).thenApply(copy -> FunctionReplies.stats(copy.catalog(), running(session)));
            case "kill" -> runner.kill(session, request, true);
            case "help" ->
                CompletableFuture.completedFuture(
                        Reply.array(HELP.stream().<Reply>map(Reply.Status::new).toList()));
            default ->
                throw new CommandException(
                        "ERR unknown subcommand '" + Argument.shown(subcommand) + "'. Try FUNCTION HELP.");
        });
    }

    private static void checkArity(String action, int arguments) {
        boolean fits = switch (action) {
            case "load", "restore" -> arguments >= 1;
            case "delete" -> arguments == 1;
            case "dump", "stats", "kill", "help" -> arguments == 0;
            default -> true;
        };
        if (!fits) {
            throw CommandException.arity("function|" + action);
        }
    }

    private Reply running(Session session) {
        return runner.oldest(session, true)
                .map(run -> run.describe(session.nowNanos()))
                .orElse(Reply.NIL);
    }

    private CompletionStage<Reply> load(Session session, Request request, List<Bytes> words) {
        for (Bytes option : words.subList(0, words.size() - 1)) {
            CommandException.unless(
                    Argument.option(option).equals("replace"), "ERR Unknown option given: " + Argument.shown(option));
        }
        boolean replaces = words.size() > 1;
        return LibraryCompiler.compile(runner, session, List.of(words.getLast()))
                .thenCompose(added -> {
                    String name = added.libraries().getFirst().name();
                    return change(session, request, before -> {
                                CommandException.unless(
                                        replaces || !before.has(name), "ERR Library '" + name + "' already exists");
                                return before.with(added);
                            })
                            .thenApply(reply -> reply instanceof Reply.Failed ? reply : Reply.text(name));
                });
    }

    private CompletionStage<Reply> delete(Session session, Request request, String name) {
        return change(session, request, before -> {
            CommandException.unless(before.has(name), "ERR Library not found");
            return before.without(name);
        });
    }

    /** A refusal comes a lease after the change that has caused it, so the news of that change have arrived. */
    private CompletionStage<Reply> change(Session session, Request request, UnaryOperator<FunctionCatalog> edit) {
        return store.change(session, edit, () -> session.share().changedFunctions(request))
                .thenApply(reply -> session.share().takeRepeat(request) ? Reply.OK : reply);
    }

    private CompletionStage<Reply> flush(Session session, List<Bytes> options) {
        CommandException.unless(
                onlyOption("flush", options).orElse("sync").matches("a?sync"),
                "ERR FUNCTION FLUSH only supports SYNC|ASYNC option");
        return store.change(session, _ -> FunctionCatalog.EMPTY, () -> {});
    }

    private CompletionStage<Reply> restore(Session session, Request request, List<Bytes> words) {
        String policy = onlyOption("restore", words.subList(1, words.size())).orElse("append");
        CommandException.unless(
                policy.matches("append|replace|flush"),
                "ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.");
        PayloadBudget budget = new PayloadBudget(session, words.getFirst().length());
        return CompletableFuture.completedFuture(words.getFirst())
                .thenCompose(payload -> LibraryCompiler.compile(runner, session, sourcesIn(payload, budget)))
                .thenCompose(added -> change(session, request, before -> restored(before, added, policy)))
                .whenComplete((_, _) -> budget.release());
    }

    private static List<Bytes> sourcesIn(Bytes payload, PayloadBudget budget) {
        List<Bytes> sources = new ArrayList<>();
        DumpedLibraries.decode(payload, budget, source -> {
            sources.add(source);
            CommandException.unless(
                    sources.size() <= FunctionCatalog.MAX_LIBRARIES
                            && sources.stream().mapToLong(Bytes::length).sum() <= FunctionCatalog.MAX_BYTES,
                    "ERR " + FunctionCatalog.TOO_LARGE);
        });
        return sources;
    }

    private static FunctionCatalog restored(FunctionCatalog before, FunctionCatalog added, String policy) {
        if (policy.equals("append")) {
            for (Library each : added.libraries()) {
                CommandException.unless(!before.has(each.name()), "ERR Library " + each.name() + " already exists");
            }
        }
        return policy.equals("flush") ? added : before.with(added);
    }

    private static Optional<String> onlyOption(String action, List<Bytes> options) {
        CommandException.unless(
                options.size() <= 1,
                "ERR unknown subcommand or wrong number of arguments for '" + action + "'. Try FUNCTION HELP.");
        return options.stream().findFirst().map(Argument::option);
    }

    /** Decodes the name of a function or library. An overlong word gives an empty name, which matches nothing. */
    static String nameIn(Bytes word) {
        return word.length() > LibraryCompiler.MAX_NAME_BYTES
                ? ""
                : new String(word.array(), StandardCharsets.US_ASCII);
    }
}
