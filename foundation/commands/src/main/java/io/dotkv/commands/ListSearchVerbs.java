package io.dotkv.commands;

import static io.dotkv.commands.Behavior.CHANGES;
import static io.dotkv.commands.Behavior.TRIMS;
import static io.dotkv.commands.EventClass.LIST;
import static io.dotkv.commands.ListVerbs.list;
import static io.dotkv.commands.Verb.reader;
import static io.dotkv.commands.Verb.writer;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Range;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The verbs of lists that look for a value. They cost a step for each element that they pass. */
final class ListSearchVerbs {

    static final List<Verb> ALL = List.of(
            writer("linsert", 5, CHANGES, LIST.event("linsert"), ListSearchVerbs::insert),
            writer("lrem", 4, TRIMS, LIST.event("lrem"), ListSearchVerbs::remove)
                    .removing(Kind.LIST),
            reader("lpos", -3, ListSearchVerbs::positions));

    /** A search holds up all other keys of its partition. */
    private static final int MAX_SEARCHED = 1_000_000;

    /**
     * @param count 0 for all; negative if the reply is one index
     * @param mostPassed 0 for all
     */
    private record Search(long rank, long count, long mostPassed) {}

    private ListSearchVerbs() {}

    private static void requireSearchable(long passed) {
        if (passed >= MAX_SEARCHED) {
            throw new CommandException("ERR a command searches at most " + MAX_SEARCHED + " elements of a list");
        }
    }

    private static Reply insert(List<Bytes> words, Slot slot) {
        boolean isAfter = switch (Argument.option(words.get(0))) {
            case "after" -> true;
            case "before" -> false;
            default -> throw CommandException.syntax();
        };
        SlotElements list = list(slot);
        Element previous = null;
        long index = 0;
        for (Iterator<Element> walk = list.all().iterator(); walk.hasNext(); index++) {
            requireSearchable(index);
            Element element = walk.next();
            if (element.value().equals(words.get(1))) {
                Bytes rank = isAfter
                        ? rankAt(list, index + 1, element, walk.hasNext() ? walk.next() : null)
                        : rankAt(list, index, previous, element);
                list.put(new Element(ListPositions.name(slot.id(), 0), rank, words.get(2)));
                return Reply.of(list.size() + 1);
            }
            previous = element;
        }
        return Reply.of(list.exists() ? -1 : 0);
    }

    /** Thousands of insertions at one place use up its ranks. Then the shorter side of the list moves outwards. */
    private static Bytes rankAt(SlotElements list, long index, @Nullable Element before, @Nullable Element after) {
        if (before == null || after == null) {
            return before == null ? ListPositions.beyond(after, -1) : ListPositions.beyond(before, 1);
        }
        Bytes rank = ListPositions.between(before, after);
        if (rank != null) {
            return rank;
        }
        boolean movesHead = index < list.size() / 2;
        Element fixed = movesHead ? after : before;
        long step = movesHead ? -1 : 1;
        long steps = step;
        for (Element moved : list.walk(
                movesHead ? new Range(Bytes.EMPTY, after.order()) : new Range(after.order(), null), movesHead, 0)) {
            steps += step;
            list.put(new Element(moved.name(), ListPositions.beyond(fixed, steps), moved.value()));
        }
        return ListPositions.beyond(fixed, step);
    }

    private static Reply remove(List<Bytes> words, Slot slot) {
        long count = Argument.signedCount(words.get(0));
        SlotElements list = list(slot);
        long removed = 0;
        long passed = 0;
        for (Element element : list.walk(Range.ALL, count < 0, 0)) {
            requireSearchable(passed++);
            if (element.value().equals(words.get(1))) {
                list.remove(element);
                if (++removed == Math.abs(count)) {
                    break;
                }
            }
        }
        return Reply.of(removed);
    }

    private static Reply positions(List<Bytes> words, Slot slot) {
        Search search = options(words.listIterator(1));
        SlotElements list = list(slot);
        long last = search.rank() < 0 ? list.size() - 1 : 0;
        ReplyItems found = new ReplyItems();
        long matches = 0;
        long passed = 0;
        for (Element element : list.walk(Range.ALL, search.rank() < 0, 0)) {
            requireSearchable(passed);
            if (element.value().equals(words.getFirst()) && ++matches >= Math.abs(search.rank())) {
                Reply index = Reply.of(Math.abs(last - passed));
                if (search.count() < 0) {
                    return index;
                }
                found.add(index);
                if (matches - Math.abs(search.rank()) + 1 == search.count()) {
                    break;
                }
            }
            if (++passed == search.mostPassed()) {
                break;
            }
        }
        return search.count() < 0 ? Reply.NIL : found.array();
    }

    private static Search options(Iterator<Bytes> words) {
        long rank = 1;
        long count = -1;
        long mostPassed = 0;
        while (words.hasNext()) {
            switch (Argument.option(words.next())) {
                case "rank" -> rank = Argument.signedCount(Argument.next(words));
                case "count" -> count = Argument.integer(Argument.next(words), 0, "ERR COUNT can't be negative");
                case "maxlen" -> mostPassed = Argument.integer(Argument.next(words), 0, "ERR MAXLEN can't be negative");
                default -> throw CommandException.syntax();
            }
            CommandException.unless(
                    rank != 0,
                    "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use negative"
                            + " to start from the end of the list");
        }
        return new Search(rank, count, mostPassed);
    }
}
