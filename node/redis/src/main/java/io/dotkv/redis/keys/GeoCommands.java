package io.dotkv.redis.keys;

import com.google.common.collect.Lists;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.EventClass;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verb;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Database;
import io.dotkv.redis.database.KeyNames;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.Scope;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandSpec.Flag;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.Handler;
import io.dotkv.redis.session.KeyPositions;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.session.StepEvents;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The geo searches that can store their result in a key. The search itself is a verb on the source key. */
final class GeoCommands {

    private GeoCommands() {}

    static void addTo(CommandTable table) {
        new RadiusCommand(Verbs.GEORADIUS_RO, Verbs.GEORADIUS_TO_STORE).addTo(table, "georadius");
        new RadiusCommand(Verbs.GEORADIUSBYMEMBER_RO, Verbs.GEORADIUSBYMEMBER_TO_STORE)
                .addTo(table, "georadiusbymember");
        table.add(
                CommandSpec.program(
                        "geosearchstore",
                        -8,
                        KeyPositions.range(1, 2, 1),
                        (_, request, keyspace) -> store(
                                commandOf(Verbs.GEOSEARCH_TO_STORE, request.after(1)),
                                request.words().get(1),
                                keyspace),
                        Flag.WRITE),
                StepEvents.storing(EventClass.ZSET, "geosearchstore"));
    }

    private static Command commandOf(Verb verb, List<Bytes> words) {
        return new Command(verb, KeyNames.keyOf(words.getFirst()), words.subList(1, words.size()));
    }

    private static CompletionStage<Reply> store(Command search, Bytes target, Keyspace keyspace) {
        Destination destination = new Destination(keyspace, KeyNames.keyOf(target), Kind.SORTED_SET, 0);
        return keyspace.require(search)
                .thenCompose(found -> destination.finish(Lists.transform(
                        Lists.partition(ReplyParts.items(found), 2),
                        pair -> new Element(
                                ReplyParts.bytes(pair.getFirst()), ReplyParts.bytes(pair.getLast()), Bytes.EMPTY))));
    }

    /** A {@code GEORADIUS} command. It only reads, without latches, unless an option names a destination key. */
    private record RadiusCommand(Verb reading, Verb storing) {

        void addTo(CommandTable table, String name) {
            table.add(
                    new CommandSpec(
                            name,
                            reading.arity(),
                            EnumSet.of(Flag.WRITE),
                            KeyPositions.firstAndStored(-reading.arity()),
                            new Handler.TwoWays(this::runAlone, (_, request, keyspace) -> run(request, keyspace))),
                    StepEvents.storing(EventClass.ZSET, "georadiusstore"));
        }

        /** The indexes of the words that name a destination. The last one counts. */
        private List<Integer> targets(List<Bytes> words) {
            List<Integer> targets = new ArrayList<>();
            for (int at = -reading.arity(); at < words.size() - 1; at++) {
                if (List.of("store", "storedist").contains(Argument.option(words.get(at)))) {
                    targets.add(++at);
                }
            }
            return targets;
        }

        private CompletionStage<Reply> runAlone(Session session, Request request) {
            Database database = session.databases().get(session.database());
            List<Integer> targets = targets(request.words());
            if (targets.isEmpty()) {
                Scope ofOneKey = new Scope(KeyPositions.FIRST.in(request), true, false);
                return database.run(session.caller(), ofOneKey, keyspace -> run(request, keyspace));
            }
            List<Bytes> keys = List.of(request.words().get(1), request.words().get(targets.getLast()));
            return database.run(session.caller(), new Scope(keys, false, true), keyspace -> {
                keyspace.stepsOf(request.name());
                return run(request, keyspace);
            });
        }

        private CompletionStage<Reply> run(Request request, Keyspace keyspace) {
            List<Integer> targets = targets(request.words());
            if (targets.isEmpty()) {
                return keyspace.run(commandOf(reading, request.after(0)));
            }
            List<Bytes> words = new ArrayList<>(request.after(0));
            // The search is a verb on the source key alone, and store() writes the destination. So the verb gets an
            // empty word in place of each destination's name.
            targets.forEach(at -> words.set(at - 1, Bytes.EMPTY));
            return store(commandOf(storing, words), request.words().get(targets.getLast()), keyspace);
        }
    }
}
