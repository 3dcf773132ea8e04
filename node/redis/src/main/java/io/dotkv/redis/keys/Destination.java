package io.dotkv.redis.keys;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Slot;
import io.dotkv.commands.verbs.StringParts;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.Requester;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A key that is overwritten with a string or collection, part by part. The first part deletes the old content. */
final class Destination {

    private static final long PART_BYTES = StringParts.BYTES;

    private final Keyspace keyspace;
    private final Key key;
    private final Kind kind;
    private final long expiresMillis;
    private boolean isBegun;
    private long size;

    Destination(Keyspace keyspace, Key key, Kind kind, long expiresMillis) {
        this.keyspace = keyspace;
        this.key = key;
        this.kind = kind;
        this.expiresMillis = expiresMillis;
    }

    boolean isBegun() {
        return isBegun;
    }

    Described described() {
        return new Described(key, kind, size, expiresMillis);
    }

    /**
     * Writes the elements in parts, and stops at a part that fails. The stage gives true, which asks
     * {@link Described#read} for the next page if this method is its reader.
     */
    CompletionStage<Boolean> write(List<Element> elements) {
        return write(elements.iterator());
    }

    /** Writes a string of any length. */
    CompletionStage<Boolean> writeString(Bytes string) {
        int length = string.length();
        if (!StringParts.areNeededFor(length)) {
            return write(List.of(Element.field(Bytes.EMPTY, string)));
        }
        return write(Stream.iterate(0, at -> at < length, at -> at + StringParts.BYTES)
                .flatMap(at -> Stream.ofNullable(StringParts.of(
                        at,
                        Bytes.wrap(Arrays.copyOfRange(string.array(), at, Math.min(length, at + StringParts.BYTES))),
                        length)))
                .iterator());
    }

    private CompletionStage<Boolean> write(Iterator<Element> left) {
        return Requester.repeat(() -> left.hasNext() ? writePart(left) : CompletableFuture.completedFuture(false))
                .thenApply(_ -> true);
    }

    private CompletionStage<Boolean> writePart(Iterator<Element> left) {
        if (kind == Kind.STRING && isBegun) {
            Element part = left.next();
            return send(Command.of(Verbs.LOAD_PART, key, part.name(), part.value()));
        }
        Command load = load(key, kind, !isBegun, expiresMillis, left);
        boolean isFirst = !isBegun;
        isBegun = true;
        return isFirst ? send(load) : send(load).whenComplete((_, thrown) -> keepOldContentAfter(thrown));
    }

    /** Only the home knows how large an element its memory takes, and an error of a command would undo nothing. */
    private void keepOldContentAfter(@Nullable Throwable thrown) {
        String error = thrown == null ? "" : Errors.of(thrown).text();
        if (error.startsWith(Slot.TOO_LARGE)) {
            keyspace.undoIfPossible(error);
        }
    }

    /** The command that writes the next part of the elements. */
    static Command load(Key key, Kind kind, boolean isFirst, long expiresMillis, Iterator<Element> left) {
        List<Bytes> words = new ArrayList<>(
                List.of(Bytes.utf8(kind.name()), Argument.of(isFirst ? 1 : 0), Argument.of(expiresMillis)));
        for (long bytes = 0; left.hasNext() && bytes < PART_BYTES && words.size() <= 3 * Described.PAGE_ELEMENTS; ) {
            Element element = left.next();
            Collections.addAll(words, element.name(), element.rank(), element.value());
            bytes += element.sizeBytes();
        }
        return new Command(Verbs.LOAD, key, words);
    }

    private CompletionStage<Boolean> send(Command load) {
        return keyspace.require(load).thenApply(reply -> {
            size = ReplyParts.number(reply);
            return true;
        });
    }

    /** Writes the last elements, and replies with the collection's size. If it has no elements, the key is deleted. */
    CompletionStage<Reply> finish(List<Element> last) {
        return write(last)
                .thenCompose(_ -> isBegun
                        ? ReplyParts.done(size)
                        : keyspace.require(Command.of(Verbs.DEL, key)).thenApply(_ -> Reply.of(0)));
    }
}
