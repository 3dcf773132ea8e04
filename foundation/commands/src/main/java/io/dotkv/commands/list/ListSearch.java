package io.dotkv.commands.list;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import java.util.Iterator;
import java.util.List;

/** A search of {@code LPOS} or {@code LREM}. The caller passes it one element at a time. Used by one thread. */
public final class ListSearch {

    private static final long ALL = 0;
    private static final long ONE_INDEX = -1;

    private final Bytes value;

    /** The {@code RANK} option: the number of the first match that counts, from 1. Negative to search backwards. */
    private long rank = 1;

    private long mostHits = ONE_INDEX;
    private long mostPassed = ALL;
    private long passed;
    private long matches;

    private ListSearch(Bytes value) {
        this.value = value;
    }

    /** Reads the arguments of {@code LREM}. */
    public static ListSearch ofRemoval(List<Bytes> words) {
        long count = Argument.signedCount(words.get(0));
        ListSearch search = new ListSearch(words.get(1));
        search.rank = count < 0 ? -1 : 1;
        search.mostHits = Math.abs(count);
        return search;
    }

    /** Reads the arguments of {@code LPOS}. */
    public static ListSearch ofPositions(List<Bytes> words) {
        ListSearch search = new ListSearch(words.getFirst());
        for (Iterator<Bytes> rest = words.listIterator(1); rest.hasNext(); ) {
            switch (Argument.option(rest.next())) {
                case "rank" -> search.rank = Argument.signedCount(Argument.next(rest));
                case "count" ->
                    search.mostHits = Argument.integer(Argument.next(rest), 0, "ERR COUNT can't be negative");
                case "maxlen" ->
                    search.mostPassed = Argument.integer(Argument.next(rest), 0, "ERR MAXLEN can't be negative");
                default -> throw CommandException.syntax();
            }
            CommandException.unless(
                    search.rank != 0,
                    "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use negative"
                            + " to start from the end of the list");
        }
        return search;
    }

    public boolean isReverse() {
        return rank < 0;
    }

    /** Whether the reply is a single index instead of an array, as for {@code LPOS} without {@code COUNT}. */
    public boolean isForOneIndex() {
        return mostHits == ONE_INDEX;
    }

    /** How many elements the search has examined. */
    long passed() {
        return passed;
    }

    /** Examines the next element, and returns whether the command asks for that element. */
    public boolean hits(Element element) {
        passed++;
        return element.value().equals(value) && ++matches >= Math.abs(rank);
    }

    /** The index of the element that was examined last, in a list of this size. */
    public long indexIn(long size) {
        return isReverse() ? size - passed : passed - 1;
    }

    /** Whether the search needs no further element. */
    public boolean isOver() {
        return (mostHits != ALL && matches - Math.abs(rank) + 1 >= Math.abs(mostHits))
                || (mostPassed != ALL && passed >= mostPassed);
    }
}
