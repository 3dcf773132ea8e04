package io.dotkv.commands.key;

import static io.dotkv.commands.Verb.reader;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Doubles;
import io.dotkv.commands.Glob;
import io.dotkv.commands.HashOrderPage;
import io.dotkv.commands.Reply;
import io.dotkv.commands.ReplyItems;
import io.dotkv.commands.Slot;
import io.dotkv.commands.SlotElements;
import io.dotkv.commands.Verb;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** {@code SSCAN}, {@code HSCAN} and {@code ZSCAN}. */
public final class ScanVerbs {

    public static final List<Verb> ALL = List.of(
            reader("sscan", -3, (words, slot) -> scan(Kind.SET, words, slot)),
            reader("hscan", -3, (words, slot) -> scan(Kind.HASH, words, slot)),
            reader("zscan", -3, (words, slot) -> scan(Kind.SORTED_SET, words, slot)));

    /** A collection of at most this many elements is returned in one reply, if its bytes fit into a page. */
    private static final int WHOLE_SIZE = 128;

    /**
     * Limits the work of {@code MATCH} for one page of a scan, estimated as the length of the pattern times the total
     * length of the names.
     */
    private static final long MATCH_STEPS = 1L << 28;

    private record Asked(Bytes pattern, long count, boolean hasValues) {}

    private ScanVerbs() {}

    private static Reply scan(Kind kind, List<Bytes> words, Slot slot) {
        long cursor = Argument.cursor(words.getFirst());
        SlotElements elements = new SlotElements(slot, kind);
        if (!elements.exists()) {
            return Reply.array(List.of(Reply.text("0"), Reply.array(List.of())));
        }
        Asked asked = options(kind, words);
        HashOrderPage page = page(elements, cursor, asked);
        ReplyItems items = new ReplyItems();
        for (Element element : page.elements()) {
            if (matches(asked.pattern(), element.name())) {
                items.add(element.name());
                if (asked.hasValues()) {
                    items.add(kind.hasValues() ? element.value() : Bytes.utf8(Doubles.format(element.score())));
                }
            }
        }
        return Reply.array(List.of(Reply.of(Argument.of(page.next())), items.array()));
    }

    private static HashOrderPage page(SlotElements elements, long cursor, Asked asked) {
        long mostBytes =
                Math.min(HashOrderPage.BYTES, MATCH_STEPS / (asked.pattern().length() + 1));
        if (elements.size() <= WHOLE_SIZE) {
            List<Element> whole = new ArrayList<>();
            long bytes = 0;
            for (Iterator<Element> walk = elements.all().iterator(); bytes <= mostBytes && walk.hasNext(); ) {
                whole.add(walk.next());
                bytes += whole.getLast().sizeBytes();
            }
            if (bytes <= mostBytes) {
                return new HashOrderPage(whole, 0);
            }
        }
        return HashOrderPage.read(elements, cursor, asked.count(), mostBytes);
    }

    private static boolean matches(Bytes pattern, Bytes name) {
        if ((long) pattern.length() * name.length() > MATCH_STEPS) {
            throw new CommandException("ERR the pattern is too long for the names that it is matched with");
        }
        return Glob.matches(pattern, name);
    }

    private static Asked options(Kind kind, List<Bytes> words) {
        Bytes pattern = Bytes.utf8("*");
        long count = 10;
        boolean hasValues = kind.hasValues() || kind.hasScores();
        for (Iterator<Bytes> rest = words.listIterator(1); rest.hasNext(); ) {
            switch (Argument.option(rest.next())) {
                case "match" -> pattern = Argument.next(rest);
                case "count" -> count = Argument.integer(Argument.next(rest));
                case "novalues" -> {
                    CommandException.unless(kind.hasValues(), "ERR NOVALUES option can only be used in HSCAN");
                    hasValues = false;
                }
                case "noscores" -> {
                    CommandException.unless(kind.hasScores(), "ERR NOSCORES option can only be used in ZSCAN");
                    hasValues = false;
                }
                default -> throw CommandException.syntax();
            }
            if (count < 1) {
                throw CommandException.syntax();
            }
        }
        return new Asked(pattern, count, hasValues);
    }
}
