package io.dotkv.commands.steps;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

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
