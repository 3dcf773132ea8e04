package io.dotkv.redis.keys;

import com.google.common.collect.Sets;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.EventClass;
import io.dotkv.commands.KeyEvent;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.KeyNames;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.Scope;
import io.dotkv.redis.keys.DatabaseCopy.Location;
import io.dotkv.redis.keys.DatabaseCopy.Mode;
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
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/** The commands that copy from one key to another. A move writes before it deletes, so a fault loses no key. */
final class CopyCommands {

    private static final KeyPositions TWO = KeyPositions.range(1, 2, 1);

    private static final StepEvents RENAMING = fromAndTo("rename");
    private static final String SAME = "ERR source and destination objects are the same";

    private CopyCommands() {}

    static void addTo(CommandTable table) {
        table.add(
                CommandSpec.program(
                        "rename",
                        3,
                        TWO,
                        moving((_, request, keyspace) ->
                                rename(request.after(0), keyspace, true).thenApply(_ -> Reply.OK)),
                        Flag.WRITE),
                RENAMING);
        table.add(
                CommandSpec.program(
                        "renamenx",
                        3,
                        TWO,
                        moving((_, request, keyspace) -> rename(request.after(0), keyspace, false)),
                        Flag.WRITE),
                RENAMING);
        table.add(CommandSpec.program(
                "smove", 4, TWO, moving((_, request, keyspace) -> moveMember(request.after(0), keyspace)), Flag.WRITE));
        table.add(
                new CommandSpec(
                        "copy",
                        -3,
                        Set.of(Flag.WRITE),
                        TWO,
                        new Handler.TwoWays(CopyCommands::copyAlone, CopyCommands::copy)),
                StepEvents.storing(EventClass.GENERIC, "copy_to"));
        table.add(
                new CommandSpec(
                        "move",
                        3,
                        Sets.immutableEnumSet(Flag.WRITE, Flag.NO_SCRIPT),
                        KeyPositions.FIRST,
                        (Handler.Local) CopyCommands::move),
                fromAndTo("move"));
        table.add(
                CommandSpec.program(
                        "zrangestore", -5, TWO, (_, request, keyspace) -> storeRange(request, keyspace), Flag.WRITE),
                StepEvents.storing(EventClass.ZSET, "zrangestore"));
    }

    private static StepEvents fromAndTo(String name) {
        return (step, executed) -> step.verb().equals(Verbs.DEL) || step.verb().equals(Verbs.DELETE_MOVED)
                ? List.of(new KeyEvent(EventClass.GENERIC, name + "_from"))
                : StepEvents.storing(EventClass.GENERIC, name + "_to").of(step, executed);
    }

    private static Handler.OnKeys moving(Handler.OnKeys move) {
        return (session, request, keyspace) -> session.caller()
                .require(Access.Role.READ_WRITE, request.words().subList(1, 2))
                .thenCompose(_ -> move.run(session, request, keyspace));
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
                    .thenCompose(
                            _ -> copyToMove(source, keyspace, both.getLast().key(), keyspace))
                    .thenCompose(delete -> keyspace.barrier().thenCompose(_ -> keyspace.require(delete)))
                    .thenApply(_ -> Reply.of(1));
        });
    }

    /**
     * Fails if concurrent writes have left values of several types under the source key. Only one type is copied, and
     * the delete would remove all of them.
     */
    static CompletionStage<Void> requireOneKind(Described source, Keyspace keyspace) {
        Bytes kind = Bytes.utf8(Objects.requireNonNull(source.kind()).name());
        return keyspace.require(Command.of(Verbs.DESCRIBE, source.key(), kind, Bytes.utf8("ALONE")))
                .thenAccept(_ -> {});
    }

    private record CopyOptions(int database, boolean replaces) {
        static CopyOptions of(Session session, Request request) {
            int database = session.database();
            boolean replaces = false;
            for (Iterator<Bytes> rest = request.after(2).iterator(); rest.hasNext(); ) {
                switch (Argument.option(rest.next())) {
                    case "replace" -> replaces = true;
                    case "db" -> database = session.databases().numberIn(Argument.next(rest));
                    default -> throw CommandException.syntax();
                }
            }
            return new CopyOptions(database, replaces);
        }
    }

    private static CompletionStage<Reply> move(Session session, Request request) {
        int database = session.databases().numberIn(request.words().get(2));
        CommandException.unless(database != session.database(), SAME);
        Key key = KeyNames.keyOf(request.words().get(1));
        return new DatabaseCopy(session, new Location(session.database(), key), new Location(database, key), Mode.MOVE)
                .run();
    }

    private static CompletionStage<Reply> copyAlone(Session session, Request request) {
        Location source =
                new Location(session.database(), KeyNames.keyOf(request.words().get(1)));
        CopyOptions options = CopyOptions.of(session, request);
        Location target =
                new Location(options.database, KeyNames.keyOf(request.words().get(2)));
        if (source.database() != target.database()) {
            return new DatabaseCopy(session, source, target, options.replaces ? Mode.REPLACE : Mode.COPY).run();
        }
        return session.databases()
                .get(source.database())
                .run(session.caller(), new Scope(TWO.in(request), false, true), keyspace -> {
                    keyspace.stepsOf("copy");
                    return copy(session, request, keyspace);
                });
    }

    private static CompletionStage<Reply> copy(Session session, Request request, Keyspace keyspace) {
        CopyOptions options = CopyOptions.of(session, request);
        CommandException.unless(
                options.database == keyspace.database(),
                "ERR Copying to another database is not supported in a script");
        List<Bytes> keys = TWO.in(request);
        CommandException.unless(!keys.getFirst().equals(keys.getLast()), SAME);
        return Described.all(keys, keyspace)
                .thenCompose(both -> both.getFirst().kind() == null
                                || (!options.replaces && both.getLast().kind() != null)
                        ? ReplyParts.done(0)
                        : copyAll(both.getFirst(), keyspace, both.getLast().key(), keyspace)
                                .thenApply(_ -> Reply.of(1)));
    }

    private static Destination destinationOf(Described source, Key target, Keyspace keyspace) {
        // The strict database would take the first part, and refuse only a later one.
        CommandException.unless(
                !(source.isStringInParts() && keyspace.isTentative()),
                "ERR the string is too long for the strict database");
        return new Destination(keyspace, target, Objects.requireNonNull(source.kind()), source.expiresMillis());
    }

    static CompletionStage<Reply> copyAll(Described source, Keyspace from, Key target, Keyspace keyspace) {
        Destination destination = destinationOf(source, target, keyspace);
        return source.read(from, destination::write).thenCompose(_ -> destination.finish(List.of()));
    }

    /**
     * Copies a key, and gives the command that deletes the source. That command spares whatever was written to the
     * source after the copy, because a fault can end the latch and let other writes in.
     */
    static CompletionStage<Command> copyToMove(Described source, Keyspace from, Key target, Keyspace keyspace) {
        Destination destination = destinationOf(source, target, keyspace);
        return source.readToMove(from, destination::write)
                .thenCompose(delete -> destination.finish(List.of()).thenApply(_ -> delete));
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

    /**
     * Carries out {@code ZRANGESTORE}. The range is read as one reply, so the limits of a reply apply. Scores are read
     * afterwards, since {@code BYLEX} gives none.
     */
    private static CompletionStage<Reply> storeRange(Request request, Keyspace keyspace) {
        if (request.after(4).stream().map(Argument::option).anyMatch("withscores"::equals)) {
            throw CommandException.syntax();
        }
        Destination destination =
                new Destination(keyspace, KeyNames.keyOf(request.words().get(1)), Kind.SORTED_SET, 0);
        Described source = new Described(KeyNames.keyOf(request.words().get(2)), Kind.SORTED_SET, 0, 0);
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
