package io.dotkv.commands.list;

import static io.dotkv.commands.Behavior.CHANGES;
import static io.dotkv.commands.Behavior.TRIMS;
import static io.dotkv.commands.EventClass.LIST;
import static io.dotkv.commands.Verb.reader;
import static io.dotkv.commands.Verb.writer;
import static io.dotkv.commands.list.ListVerbs.list;

import io.dotkv.commands.Allowance;
import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.commands.ReplyItems;
import io.dotkv.commands.Slot;
import io.dotkv.commands.SlotElements;
import io.dotkv.commands.Verb;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Range;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The verbs of lists that look for a value. Their cost grows with the number of elements that they examine. */
public final class ListSearchVerbs {

    public static final List<Verb> ALL = List.of(
            writer("linsert", 5, CHANGES, LIST.event("linsert"), ListSearchVerbs::insert),
            writer(".linsert", 7, CHANGES, LIST.event("linsert"), ListSearchVerbs::insert),
            writer("lrem", 4, TRIMS, LIST.event("lrem"), ListSearchVerbs::remove)
                    .removing(Kind.LIST),
            reader("lpos", -3, ListSearchVerbs::positions));

    /** The most elements that one search examines, because a search delays all other keys of its shard. */
    private static final int MAX_SEARCHED = 1_000_000;

    private ListSearchVerbs() {}

    private static void requireSearchable(long passed) {
        CommandException.unless(passed < MAX_SEARCHED, Allowance.SEARCH_TOO_LONG);
    }

    /** The internal verb has two more words: the order and the index of the element at which its search begins. */
    private static Reply insert(List<Bytes> words, Slot slot) {
        boolean isAfter = switch (Argument.option(words.get(0))) {
            case "after" -> true;
            case "before" -> false;
            default -> throw CommandException.syntax();
        };
        SlotElements list = list(slot);
        Element previous = null;
        Range rest = words.size() == 3 ? Range.ALL : new Range(words.get(3), null);
        long first = words.size() == 3 ? 0 : Argument.integer(words.get(4));
        long index = first;
        for (Iterator<Element> walk = list.walk(rest, false, 0).iterator(); walk.hasNext(); index++) {
            requireSearchable(index - first);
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

    /**
     * The rank, or sort key, for a new element between two neighbours. Each insertion halves the gap between two ranks,
     * so ranks grow longer, and thousands of insertions at one position reach the limit of
     * {@link Element#MAX_RANK_BYTES}. The elements on the shorter side of the list then get new ranks further out.
     */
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
        ListSearch search = ListSearch.ofRemoval(words);
        SlotElements list = list(slot);
        long removed = 0;
        for (Iterator<Element> walk = walkOf(list, search); !search.isOver() && walk.hasNext(); ) {
            requireSearchable(search.passed());
            Element element = walk.next();
            if (search.hits(element)) {
                list.remove(element);
                removed++;
            }
        }
        return Reply.of(removed);
    }

    private static Reply positions(List<Bytes> words, Slot slot) {
        ListSearch search = ListSearch.ofPositions(words);
        SlotElements list = list(slot);
        long size = search.isReverse() ? list.size() : 0;
        ReplyItems found = new ReplyItems();
        for (Iterator<Element> walk = walkOf(list, search); !search.isOver() && walk.hasNext(); ) {
            requireSearchable(search.passed());
            if (search.hits(walk.next())) {
                if (search.isForOneIndex()) {
                    return Reply.of(search.indexIn(size));
                }
                found.add(Reply.of(search.indexIn(size)));
            }
        }
        return search.isForOneIndex() ? Reply.NIL : found.array();
    }

    private static Iterator<Element> walkOf(SlotElements list, ListSearch search) {
        return list.walk(Range.ALL, search.isReverse(), 0).iterator();
    }
}
