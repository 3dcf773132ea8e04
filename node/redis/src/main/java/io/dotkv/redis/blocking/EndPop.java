package io.dotkv.redis.blocking;

import com.google.common.collect.Lists;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Doubles;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verb;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.redis.database.KeyNames;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.Scope;
import io.dotkv.redis.session.Session;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Pops from one end of a list or sorted set.
 *
 * @param count 0 for one element in a flat reply, as for {@code BLPOP}
 */
record EndPop(List<Key> sources, End end, long count) implements Pop {

    @SuppressWarnings("ImmutableEnumChecker")
    enum End {
        LEFT(Verbs.LPOP),
        RIGHT(Verbs.RPOP),
        MIN(Verbs.ZPOPMIN),
        MAX(Verbs.ZPOPMAX);

        final Verb pop;

        End(Verb pop) {
            this.pop = pop;
        }

        boolean isOfList() {
            return this == LEFT || this == RIGHT;
        }

        /** The verb that pushes to this end, which must be an end of a list. */
        Verb push() {
            return this == LEFT ? Verbs.LPUSH : Verbs.RPUSH;
        }

        static End named(Bytes word, boolean isOfList) {
            String name = Argument.option(word);
            return Stream.of(values())
                    .filter(end -> end.isOfList() == isOfList && end.name().equalsIgnoreCase(name))
                    .findFirst()
                    .orElseThrow(CommandException::syntax);
        }
    }

    static EndPop of(List<Bytes> names, End end, long count) {
        return new EndPop(names.stream().map(KeyNames::keyOf).distinct().toList(), end, count);
    }

    /** Reads {@code numkeys key... END [COUNT count]}. */
    static EndPop counted(List<Bytes> words, boolean isOfList) {
        long keys = Argument.integer(words.getFirst(), 1, "ERR numkeys should be greater than 0");
        if (keys >= words.size() - 1) {
            throw CommandException.syntax();
        }
        Iterator<Bytes> rest = words.listIterator((int) keys + 1);
        End end = End.named(rest.next(), isOfList);
        long count = 0;
        while (rest.hasNext()) {
            if (count != 0 || !Argument.option(rest.next()).equals("count")) {
                throw CommandException.syntax();
            }
            count = Argument.integer(Argument.next(rest), 1, "ERR count should be greater than 0");
        }
        return of(words.subList(1, (int) keys + 1), end, Math.max(1, count));
    }

    @Override
    public Command look(Key source) {
        return Command.of(end.isOfList() ? Verbs.LLEN : Verbs.ZCARD, source);
    }

    @Override
    public Scope scopeOf(List<Key> keys) {
        return new Scope(keys.stream().map(Key::bytes).toList(), true, true);
    }

    @Override
    public CompletionStage<Reply> takeFrom(Session session, Key source, Keyspace keyspace) {
        return keyspace.require(popOf(source)).thenApply(popped -> replyOf(source, popped));
    }

    @Override
    public CompletionStage<Reply> offerFrom(Session session, Key source, Keyspace keyspace, Delivery delivery) {
        return delivery.take(popOf(source), keyspace).thenApply(popped -> replyOf(source, popped));
    }

    @Override
    public CompletionStage<Reply> offerFromFirst(Session session, Keyspace keyspace, Delivery delivery) {
        return fromFirst(source -> offerFrom(session, source, keyspace, delivery));
    }

    private Command popOf(Key source) {
        return Command.of(end.pop, source, Argument.of(Math.max(1, count)));
    }

    private Reply replyOf(Key source, Reply ofPop) {
        if (!(ofPop instanceof Reply.Items(Reply.Shape _, List<Reply> popped)) || popped.isEmpty()) {
            return Reply.NIL_ARRAY;
        }
        List<Reply> rest = count == 0
                ? popped
                : List.of(Reply.array(
                        end.isOfList()
                                ? popped
                                : Lists.partition(popped, 2).stream()
                                        .map(Reply::array)
                                        .toList()));
        return Reply.array(Stream.concat(Stream.of(Reply.of(source.bytes())), rest.stream())
                .toList());
    }

    @Override
    public List<Command> undo(Reply reply) {
        List<Bytes> words = wordsOf(reply).toList();
        Key source = new Key(words.getFirst());
        // In reverse order, the pushes restore the order of a list, and each score precedes its member for ZADD.
        List<Bytes> taken = words.subList(1, words.size()).reversed();
        return Lists.partition(taken, 4_096).stream()
                .map(some -> end.isOfList()
                        ? new Command(end.push(), source, List.copyOf(some))
                        : new Command(
                                Verbs.ZADD,
                                source,
                                Stream.concat(Stream.of(Bytes.utf8("nx")), some.stream())
                                        .toList()))
                .toList();
    }

    private static Stream<Bytes> wordsOf(Reply reply) {
        return switch (reply) {
            case Reply.Items items -> items.items().stream().flatMap(EndPop::wordsOf);
            case Reply.Bulk(Bytes bytes) -> Stream.of(bytes);
            case Reply.Real(double score) -> Stream.of(Bytes.utf8(Doubles.format(score)));
            case Reply.Status _, Reply.Failed _, Reply.Int _, Reply.Nil _ -> Stream.empty();
        };
    }
}
