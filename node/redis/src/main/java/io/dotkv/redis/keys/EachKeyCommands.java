package io.dotkv.redis.keys;

import com.google.common.collect.Lists;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.commands.ReplyItems;
import io.dotkv.commands.Slot;
import io.dotkv.commands.Verb;
import io.dotkv.commands.Verbs;
import io.dotkv.kernel.Bytes;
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
import io.dotkv.replication.api.Access;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The commands that do the same to each of their keys. */
final class EachKeyCommands {

    private static final KeyPositions ALL = KeyPositions.range(1, -1, 1);
    private static final KeyPositions PAIRS = KeyPositions.range(1, -1, 2);

    private EachKeyCommands() {}

    static void addTo(CommandTable table) {
        for (String name : List.of("del", "unlink", "exists", "touch")) {
            Verb verb = Verbs.named(name);
            Handler.OnKeys sum = (session, request, keyspace) -> session.caller()
                    .require(verb.writes() ? Access.Role.WRITE : Access.Role.READ, request.after(0))
                    .thenCompose(_ -> sum(verb, request.after(0), keyspace))
                    .thenApply(Reply::of);
            table.add(CommandSpec.program(
                    name, -2, ALL, sum, verb.writes() ? Flag.WRITE : Flag.READONLY, Flag.SEPARABLE));
        }
        table.add(CommandSpec.program(
                "mget", -2, ALL, (_, request, keyspace) -> get(request, keyspace), Flag.READONLY, Flag.SEPARABLE));
        table.add(CommandSpec.program("mset", -3, PAIRS, EachKeyCommands::set, Flag.WRITE, Flag.SEPARABLE));
        table.add(CommandSpec.program("msetnx", -3, PAIRS, EachKeyCommands::setIfAllAbsent, Flag.WRITE));
    }

    static List<Command> each(Verb verb, List<Bytes> keys) {
        return keys.stream()
                .map(key -> new Command(verb, KeyNames.keyOf(key), List.of()))
                .toList();
    }

    static CompletionStage<Long> sum(Verb verb, List<Bytes> keys, Keyspace keyspace) {
        return keyspace.require(each(verb, keys))
                .thenApply(all -> all.stream().mapToLong(ReplyParts::number).sum());
    }

    private static CompletionStage<Reply> get(Request request, Keyspace keyspace) {
        return keyspace.run(each(Verbs.GET, request.after(0))).thenApply(all -> {
            ReplyItems values = new ReplyItems();
            all.forEach(one ->
                    values.add(Errors.hasCode(one, CommandException.WRONG_TYPE) ? Reply.NIL : Errors.orThrow(one)));
            return values.array();
        });
    }

    private static List<Command> sets(Request request, int maxValueBytes) {
        if (request.words().size() % 2 == 0) {
            throw CommandException.arity(request.name());
        }
        List<List<Bytes>> pairs = Lists.partition(request.after(0), 2);
        CommandException.unless(
                pairs.stream().allMatch(pair -> pair.getLast().length() <= maxValueBytes),
                "ERR string exceeds maximum allowed size (proto-max-bulk-len)" + Slot.VALUE_OPTION);
        return pairs.stream()
                .map(pair -> Command.of(Verbs.SET, KeyNames.checked(pair.getFirst()), pair.getLast()))
                .toList();
    }

    private static CompletionStage<Reply> set(Session session, Request request, Keyspace keyspace) {
        List<Command> sets = sets(request, session.databases().settings().maxValueBytes());
        return session.caller()
                .require(Access.Role.WRITE, PAIRS.in(request))
                .thenCompose(_ -> keyspace.run(sets))
                .thenApply(all -> {
                    Optional<Reply> failed = all.stream()
                            .filter(each -> each instanceof Reply.Failed)
                            .findFirst();
                    if (failed.orElse(null) instanceof Reply.Failed(String text)) {
                        boolean mayBeApplied = all.stream()
                                .anyMatch(each -> each.equals(Reply.OK) || Errors.hasCode(each, Errors.UNKNOWN));
                        throw new CommandException(
                                mayBeApplied && !text.startsWith(Errors.UNKNOWN)
                                        ? Errors.UNKNOWN + " The command was applied in part. " + text
                                        : text);
                    }
                    return Reply.OK;
                });
    }

    private static CompletionStage<Reply> setIfAllAbsent(Session session, Request request, Keyspace keyspace) {
        if (request.words().size() % 2 == 0) {
            throw CommandException.arity(request.name());
        }
        return sum(Verbs.EXISTS, PAIRS.in(request), keyspace)
                .thenCompose(present -> present > 0
                        ? ReplyParts.done(0)
                        : set(session, request, keyspace).thenApply(_ -> Reply.of(1)));
    }
}
