package io.dotkv.commands.steps;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Range;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;

/**
 * A reply of {@link Verbs#PAGE}: some consecutive elements of a collection.
 *
 * @param next the cursor of the next page; empty after the last
 * @param size the number of elements in the whole collection
 */
public record Page(Bytes next, long size, List<Element> elements) {

    /** The command that reads the page at a cursor, which is empty for the first page. */
    public static Command at(Key key, Kind kind, Bytes cursor, int count, boolean isReverse) {
        List<Bytes> words = new ArrayList<>(List.of(Bytes.utf8(kind.name()), cursor, Argument.of(count)));
        if (isReverse) {
            words.add(Bytes.utf8("rev"));
        }
        return new Command(Verbs.PAGE, key, words);
    }

    /** The command that reads the page at a cursor within a range that has an end. */
    static Command in(Key key, Kind kind, Range range, Bytes cursor, int count) {
        List<Bytes> words = new ArrayList<>(at(key, kind, cursor, count, false).arguments());
        Collections.addAll(
                words, Bytes.utf8("from"), range.from(), Bytes.utf8("to"), Objects.requireNonNull(range.to()));
        return new Command(Verbs.PAGE, key, words);
    }

    public static Page of(Reply reply) {
        List<Reply> parts = Steps.itemsOf(reply);
        List<Element> elements = new ArrayList<>();
        for (Iterator<Reply> rest = Steps.itemsOf(parts.get(3)).iterator(); rest.hasNext(); ) {
            elements.add(
                    new Element(Steps.bytesOf(rest.next()), Steps.bytesOf(rest.next()), Steps.bytesOf(rest.next())));
        }
        return new Page(Steps.bytesOf(parts.get(0)), Steps.numberOf(parts.get(1)), elements);
    }

    public boolean isLast() {
        return next.isEmpty();
    }
}
