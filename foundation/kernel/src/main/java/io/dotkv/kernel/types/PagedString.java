package io.dotkv.kernel.types;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Leaf;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A string that is stored in pages, as its headers tell of it. Immutable.
 *
 * <ol>
 *   <li>Concurrent changes of different bits all stay. Of one bit, the side that has flipped it more often counts.
 *   <li>A change of bytes wins its pages over concurrent changes of bits, and over older changes of bytes.
 *   <li>The string has the greatest length that any change has given it. Absent pages are zeros.
 *   <li>A whole value wins over all changes of an older string.
 *   <li>A delete removes the pages that it has seen. A page that is changed concurrently stays whole.
 * </ol>
 *
 * <p>The reasons: {@code docs/internals/decisions/0203-strings-in-pages.md}.
 */
public final class PagedString {
    /** The most bytes of such a string, as in Redis. */
    public static final int MAX_BYTES = 512 << 20;

    /** The most bytes that a replica reads or writes at once. A longer string can be read and written only in parts. */
    public static final int MAX_WHOLE_BYTES = 16 << 20;

    public static final int PAGE_BYTES = 1 << 10;

    /** Of a string that is written as one value. Its cost is that of its rows, far more than that of its bytes. */
    public static final int WIDE_PAGE_BYTES = 32 << 10;

    private final StringOrigin origin;
    private final int length;
    private final boolean hasRows;
    private final SortedMap<Integer, StringPage> inline;
    private final DotSet copies;

    /**
     * @param inline the pages in the headers. After concurrent changes, a string can have these and rows as well
     * @param copies the events that have copied pages from a header or a whole value to rows
     */
    PagedString(
            StringOrigin origin, int length, boolean hasRows, SortedMap<Integer, StringPage> inline, DotSet copies) {
        this.copies = copies;
        this.origin = origin;
        this.length = length;
        this.hasRows = hasRows;
        this.inline = inline;
    }

    /** The string that commands see among the live leaves of a key; null if that is a whole value, or absent. */
    public static @Nullable PagedString shownIn(List<Leaf> leaves) {
        PagedString newest = null;
        for (int index = 0; newest == null && index < leaves.size(); index++) {
            newest = PageLeaves.isHeader(leaves.get(index)) ? newestIn(leaves) : null;
        }
        for (int index = 0; newest != null && index < leaves.size(); index++) {
            Leaf leaf = leaves.get(index);
            newest = leaf.path().isEmpty() && WriteStamp.of(leaf).compareTo(newest.origin.last()) > 0 ? null : newest;
        }
        return newest;
    }

    private static @Nullable PagedString newestIn(List<Leaf> leaves) {
        List<PagedString> all = allIn(leaves);
        return all.isEmpty() ? null : Collections.max(all, Comparator.comparing(each -> each.origin.last()));
    }

    /** One string for each origin. A header that cannot be decoded counts as absent. */
    static List<PagedString> allIn(List<Leaf> leaves) {
        List<PagedString> all = new ArrayList<>(1);
        for (Leaf leaf : leaves) {
            PagedString next = PageLeaves.headerIn(leaf);
            if (next != null && all.stream().anyMatch(next::matches)) {
                all.replaceAll(other -> next.matches(other) ? next.merge(other) : other);
            } else if (next != null) {
                all.add(next);
            }
        }
        return all;
    }

    boolean matches(PagedString other) {
        return origin.matches(other.origin);
    }

    private PagedString merge(PagedString other) {
        SortedMap<Integer, StringPage> pages = new TreeMap<>(inline);
        other.inline.forEach((number, page) -> pages.merge(number, page, StringPage::merge));
        return new PagedString(
                origin.merge(other.origin),
                Math.max(length, other.length),
                hasRows || other.hasRows,
                pages,
                copies.union(other.copies));
    }

    StringOrigin origin() {
        return origin;
    }

    SortedMap<Integer, StringPage> inline() {
        return inline;
    }

    DotSet copies() {
        return copies;
    }

    /**
     * Whether a header has come ahead of the pages that were copied to rows for it. These would be taken for zeros,
     * where a page that lacks a later change is merely old. Only events that the heads name count, because the copies
     * of a restored header are events of another cluster.
     *
     * @param leaves of the key
     * @param clock the events whose effects the element rows have
     */
    public boolean lacksPages(List<Leaf> leaves, DotSet clock) {
        return !clock.containsAll(copies)
                && !clock.containsAll(copies.intersect(LargeCollections.clocksOf(
                        leaves.stream().filter(PageLeaves::isHead).toList())));
    }

    public int length() {
        return length;
    }

    public int pageBytes() {
        return origin.pageBytes();
    }

    /** Whether its pages are in element rows. */
    public boolean hasRows() {
        return hasRows;
    }

    /** Whether it began as a whole value that this actor wrote. That holds for one actor at most. */
    public boolean isValueOf(Actor actor) {
        return !origin.isBlank() && origin.first().actor().equals(actor);
    }

    /** The bytes from one offset to before another, as far as the headers have them. {@link #fill} adds the rows. */
    public byte[] inlinePart(int from, int to) {
        byte[] part = new byte[to - from];
        inline.forEach((number, page) -> copy(number, page, part, from));
        return part;
    }

    /** Puts the pages among the live leaves of some whole element rows into a part that begins at an offset. */
    public void fill(byte[] part, int from, List<Leaf> ofRows) {
        SortedMap<Integer, StringPage> pages = new TreeMap<>();
        ofRows.forEach(leaf -> mergeInto(pages, leaf));
        pages.forEach((number, page) ->
                copy(number, page.merge(inline.getOrDefault(number, StringPage.zeros(pageBytes()))), part, from));
    }

    /** The pages in the headers, by their offsets. */
    public SortedMap<Integer, Bytes> inlinePages() {
        return byOffset(inline);
    }

    /** The pages among the live leaves of some whole element rows, by their offsets. They replace those of headers. */
    public SortedMap<Integer, Bytes> pagesIn(List<Leaf> ofRows) {
        SortedMap<Integer, StringPage> pages = new TreeMap<>();
        ofRows.forEach(leaf -> mergeInto(pages, leaf));
        pages.replaceAll((number, page) -> page.merge(inline.getOrDefault(number, StringPage.zeros(pageBytes()))));
        return byOffset(pages);
    }

    private SortedMap<Integer, Bytes> byOffset(SortedMap<Integer, StringPage> pages) {
        SortedMap<Integer, Bytes> parts = new TreeMap<>();
        pages.headMap(Math.ceilDiv(length, pageBytes())).forEach((number, page) -> {
            int offset = number * pageBytes();
            parts.put(offset, Bytes.wrap(Arrays.copyOf(page.bytes(), Math.min(pageBytes(), length - offset))));
        });
        return parts;
    }

    /** Merges the leaf of an element row into some pages, and returns true, if it is of this string. */
    boolean mergeInto(SortedMap<Integer, StringPage> pages, Leaf leaf) {
        PageLeaves.InRow found = PageLeaves.pageIn(leaf);
        if (found == null || !origin.admits(found.origin())) {
            return false;
        }
        pages.merge(found.number(), found.page(), StringPage::merge);
        return true;
    }

    private void copy(int number, StringPage page, byte[] part, int from) {
        int start = Math.max(from, number * pageBytes());
        int end = Math.min(from + part.length, (number + 1) * pageBytes());
        if (start < end) {
            System.arraycopy(page.bytes(), start % pageBytes(), part, start - from, end - start);
        }
    }
}
