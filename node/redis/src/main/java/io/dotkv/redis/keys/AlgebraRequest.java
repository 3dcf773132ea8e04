package io.dotkv.redis.keys;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Doubles;
import io.dotkv.commands.EventClass;
import io.dotkv.commands.Reply;
import io.dotkv.commands.set.ScoreAggregate;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandSpec.Flag;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.KeyPositions;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.session.StepEvents;
import java.util.Arrays;
import java.util.List;
import java.util.ListIterator;
import java.util.Locale;
import java.util.concurrent.CompletionStage;

/** A union, intersection or difference of sets or sorted sets, as a client has asked for it. */
final class AlgebraRequest {

    enum Operator {
        UNION,
        INTER,
        DIFF
    }

    /** Whether the command returns the result, stores it in a key, or only counts its members. */
    enum Use {
        REPLY(""),
        STORE("store"),
        CARD("card");

        final String suffix;

        Use(String suffix) {
            this.suffix = suffix;
        }
    }

    final Kind kind;
    final Operator operator;
    final Use use;
    List<Bytes> sources = List.of();
    double[] weights = {};
    ScoreAggregate aggregate = ScoreAggregate.SUM;
    boolean withScores;

    /** The number of members at which {@code SINTERCARD} and {@code ZINTERCARD} stop counting; 0 for no limit. */
    long limit;

    private AlgebraRequest(Kind kind, Operator operator, Use use) {
        this.kind = kind;
        this.operator = operator;
        this.use = use;
    }

    static void addTo(CommandTable table) {
        for (Kind kind : List.of(Kind.SET, Kind.SORTED_SET)) {
            for (Operator operator : Operator.values()) {
                table.add(spec(kind, operator, Use.REPLY));
                CommandSpec store = spec(kind, operator, Use.STORE);
                table.add(store, StepEvents.storing(kind == Kind.SET ? EventClass.SET : EventClass.ZSET, store.name()));
            }
            table.add(spec(kind, Operator.INTER, Use.CARD));
        }
    }

    private static CommandSpec spec(Kind kind, Operator operator, Use use) {
        boolean isCounted = kind == Kind.SORTED_SET || use == Use.CARD;
        int stores = use == Use.STORE ? 1 : 0;
        return CommandSpec.program(
                (kind == Kind.SET ? "s" : "z") + operator.name().toLowerCase(Locale.ROOT) + use.suffix,
                -2 - stores - (isCounted ? 1 : 0),
                isCounted ? new KeyPositions(stores, stores, stores, 1 + stores) : KeyPositions.range(1, -1, 1),
                (session, request, keyspace) ->
                        new AlgebraRequest(kind, operator, use).run(request, request.after(stores), keyspace, session),
                use == Use.STORE ? Flag.WRITE : Flag.READONLY);
    }

    /**
     * Checks the options before the types of the keys for sets, and after them for sorted sets. A request with both
     * mistakes then gets the same error as in Valkey.
     */
    private CompletionStage<Reply> run(Request request, List<Bytes> words, Keyspace keyspace, Session session) {
        boolean isCounted = kind == Kind.SORTED_SET || use == Use.CARD;
        sources = isCounted ? words.subList(1, 1 + countOf(request.name(), words)) : words;
        weights = sources.stream().mapToDouble(_ -> 1).toArray();
        List<Bytes> options = words.subList(sources.size() + (isCounted ? 1 : 0), words.size());
        readOptions(kind == Kind.SET ? options : List.of());
        return Described.all(sources, keyspace).thenCompose(all -> {
            all.forEach(each -> each.requireOneOf(Kind.SET, kind));
            readOptions(kind == Kind.SET ? List.of() : options);
            return new SetAlgebra(this, keyspace, request.words().get(1), session).run(all);
        });
    }

    private int countOf(String name, List<Bytes> words) {
        if (kind == Kind.SET) {
            long count = Argument.integer(words.getFirst(), 1, "ERR numkeys should be greater than 0");
            CommandException.unless(count < words.size(), "ERR Number of keys can't be greater than number of args");
            return (int) count;
        }
        long count = Argument.integer(words.getFirst());
        CommandException.unless(count > 0, "ERR at least 1 input key is needed for '" + name + "' command");
        if (count >= words.size()) {
            throw CommandException.syntax();
        }
        return (int) count;
    }

    private void readOptions(List<Bytes> words) {
        boolean weighs = operator != Operator.DIFF && use != Use.CARD;
        for (ListIterator<Bytes> rest = words.listIterator(); rest.hasNext(); ) {
            String option = Argument.option(rest.next());
            if (option.equals("weights") && weighs && words.size() - rest.nextIndex() >= weights.length) {
                Arrays.setAll(weights, _ -> Doubles.parse(rest.next(), "ERR weight value is not a float"));
            } else if (option.equals("aggregate") && weighs) {
                aggregate = ScoreAggregate.named(Argument.option(Argument.next(rest)));
            } else if (option.equals("withscores") && use == Use.REPLY) {
                withScores = true;
            } else if (option.equals("limit") && use == Use.CARD) {
                limit = Argument.integer(Argument.next(rest), 0, "ERR LIMIT can't be negative");
            } else {
                throw CommandException.syntax();
            }
        }
    }
}
