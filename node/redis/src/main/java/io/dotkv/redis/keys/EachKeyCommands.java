package io.dotkv.redis.keys;

import com.google.common.collect.Lists;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Slot;
import io.dotkv.commands.Verb;
import io.dotkv.commands.string.StringOptions;
import io.dotkv.commands.verbs.Verbs;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The commands that apply one operation to each of their keys. */
final class EachKeyCommands {

    private static final KeyPositions ALL = KeyPositions.range(1, -1, 1);
    private static final KeyPositions PAIRS = KeyPositions.range(1, -1, 2);
    private static final KeyPositions COUNTED_PAIRS = KeyPositions.countedPairs(1);

    private EachKeyCommands() {}

    static void addTo(CommandTable table) {
        for (String name : List.of("del", "unlink", "exists", "touch")) {
            Verb verb = Verbs.named(name);
            Handler.OnKeys sum = (session, request, keyspace) -> session.caller()
                    .require(verb.writes() ? Access.Role.WRITE : Access.Role.READ, request.after(0))
                    .thenCompose(_ -> sum(verb, request.after(0), keyspace))
                    .thenApply(Reply::of);
            table.add(CommandSpec.program(
                    name, -2, ALL, sum, verb.writes() ? Flag.WRITE : Flag.READONLY, Flag.SEPARABLE, Flag.WHOLE));
        }
        table.add(CommandSpec.program(
                "mget",
                -2,
                ALL,
                (_, request, keyspace) -> get(request, keyspace),
                Flag.READONLY,
                Flag.SEPARABLE,
                Flag.WHOLE));
        table.add(CommandSpec.program("mset", -3, PAIRS, EachKeyCommands::set, Flag.WRITE, Flag.SEPARABLE, Flag.WHOLE));
        table.add(CommandSpec.program("msetnx", -3, PAIRS, EachKeyCommands::setIfAllAbsent, Flag.WRITE));
        table.add(CommandSpec.program("msetex", -4, COUNTED_PAIRS, EachKeyCommands::setWithOptions, Flag.WRITE));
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
        return keyspace.run(each(Verbs.GET, request.after(0)))
                .thenApply(all -> Reply.array(all.stream()
                        .map(one -> Errors.hasCode(one, CommandException.WRONG_TYPE) ? Reply.NIL : Errors.orThrow(one))
                        .toList()));
    }

    /** @param options the words that follow the value in each {@code SET} */
    private static List<Command> sets(List<Bytes> keysAndValues, List<Bytes> options, int maxBytes) {
        List<List<Bytes>> pairs = Lists.partition(keysAndValues, 2);
        CommandException.unless(
                pairs.stream().allMatch(pair -> pair.getLast().length() <= maxBytes),
                "ERR string exceeds maximum allowed size (proto-max-bulk-len)" + Slot.remedyBeyond(maxBytes));
        return pairs.stream()
                .map(pair -> new Command(
                        Verbs.SET,
                        KeyNames.checked(pair.getFirst()),
                        Stream.concat(Stream.of(pair.getLast()), options.stream())
                                .toList()))
                .toList();
    }

    private static CompletionStage<Reply> set(Session session, Request request, Keyspace keyspace) {
        if (request.words().size() % 2 == 0) {
            throw CommandException.arity(request.name());
        }
        return set(session, request.after(0), List.of(), keyspace);
    }

    private static CompletionStage<Reply> setWithOptions(Session session, Request request, Keyspace keyspace) {
        String badCount = "ERR invalid numkeys value or out of range";
        long count = Argument.integer(request.words().get(1), 1, badCount);
        CommandException.unless(count <= Integer.MAX_VALUE, badCount);
        List<Bytes> words = request.after(1);
        if (2 * count > words.size()) {
            throw CommandException.syntax();
        }
        int end = 2 * (int) count;
        StringOptions options = StringOptions.ofSeveralKeys(
                words.subList(end, words.size()), session.databases().clock().wallMillis());
        CompletionStage<Boolean> isMet = options.condition().isEmpty()
                ? CompletableFuture.completedFuture(true)
                : sum(Verbs.EXISTS, COUNTED_PAIRS.in(request), keyspace)
                        .thenApply(present -> present == (options.condition().equals("nx") ? 0 : count));
        return isMet.thenCompose(met -> met
                ? set(session, words.subList(0, end), options.expiryWords(), keyspace)
                        .thenApply(_ -> Reply.of(1))
                : ReplyParts.done(0));
    }

    private static CompletionStage<Reply> set(
            Session session, List<Bytes> keysAndValues, List<Bytes> options, Keyspace keyspace) {
        List<Command> sets = sets(
                keysAndValues,
                options,
                session.databases().settings().maxCarriedBytes(session.caller().isStrict(keyspace.database())));
        return session.caller()
                .require(
                        Access.Role.WRITE,
                        Lists.transform(sets, set -> set.key().bytes()))
                .thenCompose(_ -> keyspace.run(sets))
                .thenApply(all -> {
                    Optional<Reply> failed = all.stream()
                            .filter(each -> each instanceof Reply.Failed)
                            .findFirst();
                    if (failed.orElse(null) instanceof Reply.Failed error) {
                        boolean mayBeApplied = all.stream()
                                .anyMatch(each -> each.equals(Reply.OK) || Reply.hasCause(each, Reply.Cause.UNKNOWN));
                        throw new CommandException(
                                mayBeApplied && error.cause() != Reply.Cause.UNKNOWN
                                        ? Reply.Failed.unknown("The command was applied in part. " + error.text())
                                        : error);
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
