package io.dotkv.redis.keys;

import com.google.common.collect.Lists;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verb;
import io.dotkv.commands.steps.Page;
import io.dotkv.commands.verbs.StringParts;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.redis.database.KeyNames;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.Requester;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The type, size and expiry of a key.
 *
 * @param kind null if the key is absent
 */
record Described(Key key, @Nullable Kind kind, long size, long expiresMillis) {

    /** The most elements in a page that is read or written, and in one lookup of scores. */
    static final int PAGE_ELEMENTS = 1_000;

    static CompletionStage<List<Described>> all(List<Bytes> names, Keyspace keyspace) {
        return keyspace.require(EachKeyCommands.each(Verbs.DESCRIBE, names))
                .thenApply(replies -> IntStream.range(0, names.size())
                        .mapToObj(at -> of(KeyNames.keyOf(names.get(at)), ReplyParts.items(replies.get(at))))
                        .toList());
    }

    private static Described of(Key key, List<Reply> parts) {
        Kind kind = parts.getFirst() instanceof Reply.Bulk(Bytes name) ? Kind.valueOf(Argument.shown(name)) : null;
        return new Described(key, kind, ReplyParts.number(parts.get(1)), ReplyParts.number(parts.get(2)));
    }

    /** @throws CommandException if the key exists and has none of these types */
    void requireOneOf(Kind... kinds) {
        CommandException.unless(kind == null || List.of(kinds).contains(kind), CommandException.WRONG_TYPE);
    }

    /**
     * Passes the key's elements to the reader page by page, until the reader returns false. A string is one element,
     * unless it needs {@link StringParts}.
     */
    CompletionStage<Void> read(Keyspace keyspace, Function<List<Element>, CompletionStage<Boolean>> reader) {
        if (kind == null) {
            return CompletableFuture.completedFuture(null);
        }
        return readPages(cursor -> keyspace.require(Page.at(key, kind, cursor, PAGE_ELEMENTS, false)), reader);
    }

    /** Passes all elements of an existing key to the reader, and gives the command that deletes only those elements. */
    CompletionStage<Command> readToMove(Keyspace keyspace, Function<List<Element>, CompletionStage<Boolean>> reader) {
        Bytes name = Bytes.utf8(Objects.requireNonNull(kind).name());
        Bytes[] context = {Bytes.EMPTY};
        Function<Bytes, CompletionStage<Reply>> pageAt = cursor -> keyspace.require(
                        Command.of(Verbs.PAGE_TO_MOVE, key, name, cursor, Argument.of(PAGE_ELEMENTS), context[0]))
                .thenApply(reply -> {
                    context[0] = ReplyParts.bytes(ReplyParts.items(reply).getLast());
                    return reply;
                });
        return readPages(pageAt, reader).thenApply(_ -> Command.of(Verbs.DELETE_MOVED, key, name, context[0]));
    }

    boolean isStringInParts() {
        return kind == Kind.STRING && StringParts.areNeededFor(size);
    }

    private CompletionStage<Void> readPages(
            Function<Bytes, CompletionStage<Reply>> pageAt, Function<List<Element>, CompletionStage<Boolean>> reader) {
        Bytes[] cursor = {isStringInParts() ? StringParts.FIRST_CURSOR : Bytes.EMPTY};
        return Requester.repeat(() -> pageAt.apply(cursor[0]).thenCompose(reply -> {
            Page page = Page.of(reply);
            if (isStringInParts() && page.size() != size) {
                throw new CommandException(StringParts.INTERRUPTED);
            }
            cursor[0] = page.next();
            return reader.apply(page.elements()).thenApply(more -> more && !page.isLast());
        }));
    }

    /**
     * Reads all elements of an existing key with one command, which needs no latch. The list is empty if the key is too
     * large for one command, has changed its type, or cannot be read.
     */
    CompletionStage<List<Element>> readAtOnce(Keyspace keyspace) {
        if (kind != Kind.STRING && size > PAGE_ELEMENTS) {
            return CompletableFuture.completedFuture(List.of());
        }
        return keyspace.run(Page.at(key, Objects.requireNonNull(kind), Bytes.EMPTY, PAGE_ELEMENTS, false))
                .thenApply(reply -> {
                    Page page = reply instanceof Reply.Items ? Page.of(reply) : null;
                    return page != null && page.isLast() ? page.elements() : List.of();
                });
    }

    /** The scores of the named members. A member of a plain set has the score 1, and an absent member has NaN. */
    CompletionStage<double[]> scoresOf(List<Bytes> names, Keyspace keyspace) {
        Verb verb = kind == Kind.SET ? Verbs.SMISMEMBER : Verbs.ZMSCORE;
        return keyspace.require(Lists.partition(names, PAGE_ELEMENTS).stream()
                        .map(some -> new Command(verb, key, List.copyOf(some)))
                        .toList())
                .thenApply(all -> all.stream()
                        .flatMap(some -> ReplyParts.items(some).stream())
                        .mapToDouble(one -> one instanceof Reply.Real(double score)
                                ? score
                                : one.equals(Reply.of(1)) ? 1 : Double.NaN)
                        .toArray());
    }
}
