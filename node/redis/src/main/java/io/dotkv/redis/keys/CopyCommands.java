package io.dotkv.redis.keys;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.EventClass;
import io.dotkv.commands.KeyEvent;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.KeyNames;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandSpec.Flag;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.Handler;
import io.dotkv.redis.session.KeyPositions;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.session.StepEvents;
import io.dotkv.replication.api.Access;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The commands that copy from one key to another. A move writes before it deletes, so a fault leaves both. */
final class CopyCommands {

    private static final KeyPositions TWO = KeyPositions.range(1, 2, 1);

    private static final StepEvents RENAMING = (step, executed) -> step.verb().equals(Verbs.DEL)
            ? List.of(new KeyEvent(EventClass.GENERIC, "rename_from"))
            : StepEvents.storing(EventClass.GENERIC, "rename_to").of(step, executed);

    private CopyCommands() {}

    static void addTo(CommandTable table) {
        table.add(
                CommandSpec.program(
                        "rename",
                        3,
                        TWO,
                        moving((words, keyspace) ->
                                rename(words, keyspace, true).thenApply(_ -> Reply.OK)),
                        Flag.WRITE),
                RENAMING);
        table.add(
                CommandSpec.program(
                        "renamenx", 3, TWO, moving((words, keyspace) -> rename(words, keyspace, false)), Flag.WRITE),
                RENAMING);
        table.add(CommandSpec.program("smove", 4, TWO, moving(CopyCommands::moveMember), Flag.WRITE));
        table.add(
                CommandSpec.program("copy", -3, TWO, CopyCommands::copy, Flag.WRITE),
                StepEvents.storing(EventClass.GENERIC, "copy_to"));
        table.add(
                CommandSpec.program(
                        "zrangestore", -5, TWO, (_, request, keyspace) -> storeRange(request, keyspace), Flag.WRITE),
                StepEvents.storing(EventClass.ZSET, "zrangestore"));
    }

    private static Handler.OnKeys moving(BiFunction<List<Bytes>, Keyspace, CompletionStage<Reply>> move) {
        return (session, request, keyspace) -> session.caller()
                .require(Access.Role.READ_WRITE, request.words().subList(1, 2))
                .thenCompose(_ -> move.apply(request.after(0), keyspace));
    }

    private static CompletionStage<Reply> rename(List<Bytes> keys, Keyspace keyspace, boolean replaces) {
        return Described.all(keys, keyspace).thenCompose(both -> {
            Described source = both.getFirst();
            CommandException.unless(source.kind() != null, "ERR no such key");
            if (source.key().equals(both.getLast().key())
                    || (!replaces && both.getLast().kind() != null)) {
                return ReplyParts.done(0);
            }
            return requireOneKind(source, keyspace)
                    .thenCompose(_ -> copyAll(source, both.getLast().key(), keyspace))
                    .thenCompose(_ -> keyspace.barrier())
                    .thenCompose(_ -> keyspace.require(Command.of(Verbs.DEL, source.key())))
                    .thenApply(_ -> Reply.of(1));
        });
    }

    /**
     * Concurrent writes can leave several kinds. Only one is copied, and the delete would take all. A replica of format
     * 4 ignores {@code ALONE}, so each kind that it knows is asked for.
     */
    private static CompletionStage<Void> requireOneKind(Described source, Keyspace keyspace) {
        List<Command> others = Stream.of(Kind.values())
                .filter(kind -> kind != source.kind() && kind != Kind.STREAM)
                .map(kind -> Command.of(Verbs.DESCRIBE, source.key(), Bytes.utf8(kind.name()), Bytes.utf8("ALONE")))
                .toList();
        return keyspace.run(others).thenAccept(all -> {
            for (Reply reply : all) {
                if (!Errors.hasCode(reply, CommandException.WRONG_TYPE)) {
                    Errors.orThrow(reply);
                    throw new CommandException(CommandException.SEVERAL_KINDS);
                }
            }
        });
    }

    private static CompletionStage<Reply> copy(Session session, Request request, Keyspace keyspace) {
        boolean replaces = false;
        for (Iterator<Bytes> rest = request.after(2).iterator(); rest.hasNext(); ) {
            switch (Argument.option(rest.next())) {
                case "replace" -> replaces = true;
                case "db" ->
                    CommandException.unless(
                            DataCommands.databaseOf(session, Argument.next(rest)) == keyspace.database(),
                            "ERR Copying to another database is not supported");
                default -> throw CommandException.syntax();
            }
        }
        List<Bytes> keys = TWO.in(request);
        CommandException.unless(
                !keys.getFirst().equals(keys.getLast()), "ERR source and destination objects are the same");
        boolean mayExist = replaces;
        return Described.all(keys, keyspace)
                .thenCompose(both -> both.getFirst().kind() == null
                                || (!mayExist && both.getLast().kind() != null)
                        ? ReplyParts.done(0)
                        : copyAll(both.getFirst(), both.getLast().key(), keyspace)
                                .thenApply(_ -> Reply.of(1)));
    }

    private static CompletionStage<Reply> copyAll(Described source, Key target, Keyspace keyspace) {
        Destination destination =
                new Destination(keyspace, target, Objects.requireNonNull(source.kind()), source.expiresMillis());
        return source.read(keyspace, destination::write).thenCompose(_ -> destination.finish(List.of()));
    }

    private static CompletionStage<Reply> moveMember(List<Bytes> words, Keyspace keyspace) {
        Bytes member = words.get(2);
        return Described.all(words.subList(0, 2), keyspace).thenCompose(both -> {
            if (both.getFirst().kind() == null) {
                return ReplyParts.done(0);
            }
            both.forEach(each -> each.requireOneOf(Kind.SET));
            Key source = both.getFirst().key();
            Key target = both.getLast().key();
            return keyspace.require(Command.of(Verbs.SISMEMBER, source, member))
                    .thenCompose(isMember -> ReplyParts.number(isMember) == 0 || source.equals(target)
                            ? CompletableFuture.completedFuture(isMember)
                            : keyspace.require(Command.of(Verbs.SADD, target, member))
                                    .thenCompose(_ -> keyspace.barrier())
                                    .thenCompose(_ -> keyspace.require(Command.of(Verbs.SREM, source, member)))
                                    .thenApply(_ -> isMember));
        });
    }

    /** The range is one reply, and has its bounds. Scores are asked for afterwards, since BYLEX gives none. */
    private static CompletionStage<Reply> storeRange(Request request, Keyspace keyspace) {
        if (request.after(4).stream().map(Argument::option).anyMatch("withscores"::equals)) {
            throw CommandException.syntax();
        }
        Destination destination =
                new Destination(keyspace, KeyNames.checked(request.words().get(1)), Kind.SORTED_SET, 0);
        Described source = new Described(KeyNames.checked(request.words().get(2)), Kind.SORTED_SET, 0, 0);
        return keyspace.require(new Command(Verbs.ZRANGE, source.key(), request.after(2)))
                .thenCompose(range -> {
                    List<Bytes> names = ReplyParts.items(range).stream()
                            .map(ReplyParts::bytes)
                            .toList();
                    return source.scoresOf(names, keyspace)
                            .thenCompose(scores -> destination.finish(IntStream.range(0, scores.length)
                                    .filter(at -> !Double.isNaN(scores[at]))
                                    .mapToObj(at -> Element.scored(names.get(at), scores[at]))
                                    .toList()));
                });
    }
}
