package io.dotkv.kernel.types;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Marks;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Patches;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * One change of a {@link PagedString}. It writes the header, and the pages that it changes. A page replaces only the
 * leaves that it has merged: another leaf can be of a string whose header is still on its way.
 *
 * <p>A page that moves from a header or a whole value to a row is a copy. Unlike that of an element it does no harm,
 * because it merges with its original.
 *
 * <p>One thread.
 */
public final class PageChange {
    private final PagedString before;
    private final IntFunction<List<Leaf>> rows;
    private final SortedMap<Integer, StringPage> pages;
    private final Set<Dot> merged = new HashSet<>();
    private int length;

    /** @param rows gives the live leaves in the row of a page */
    public PageChange(PagedString before, IntFunction<List<Leaf>> rows) {
        this.before = before;
        this.rows = rows;
        this.pages = new TreeMap<>(before.inline());
        this.length = before.length();
    }

    /** Begins a string at an absent key. */
    public static PageChange ofAbsent(WriteStamp stamp) {
        return of(StringOrigin.blank(stamp), Bytes.EMPTY);
    }

    /** Puts a value into pages, as a write of the whole string. */
    public static PageChange ofNew(Bytes value, WriteStamp stamp) {
        return of(StringOrigin.ofValue(stamp), value);
    }

    /** The same with {@linkplain PagedString#WIDE_PAGE_BYTES wide pages}. */
    public static PageChange ofNewWide(Bytes value, WriteStamp stamp) {
        return of(StringOrigin.ofWideValue(stamp), value);
    }

    /**
     * Puts the whole value that the live leaves of a key hold into pages.
     *
     * @param stored the row with its marks. A value can show beside the removal mark of a newer one, as that of a put
     *     does. The mark would hide its header, which therefore gets the stamp of this write
     */
    public static PageChange ofValueIn(List<Leaf> leaves, Row stored, WriteStamp stamp) {
        Leaf newest = leaves.stream()
                .filter(leaf -> ElementLeaves.kindOf(leaf) == Kind.STRING && !PageLeaves.isHeader(leaf))
                .min(Leaf.NEWEST_FIRST)
                .orElse(leaves.getFirst());
        boolean isBelowMark = stored.leaves().stream()
                .anyMatch(mark -> Marks.isRemoval(mark) && mark.time().compareTo(newest.time()) > 0);
        return ofNew(ElementLeaves.string(leaves), isBelowMark ? stamp : WriteStamp.of(newest));
    }

    private static PageChange of(StringOrigin origin, Bytes value) {
        SortedMap<Integer, StringPage> pages = new TreeMap<>();
        int size = origin.pageBytes();
        for (int at = 0; at < value.length(); at += size) {
            StringPage page = StringPage.of(Arrays.copyOfRange(value.array(), at, at + size));
            if (!page.isUnwritten()) {
                pages.put(at / size, page);
            }
        }
        return new PageChange(new PagedString(origin, value.length(), false, pages, DotSet.EMPTY), _ -> List.of());
    }

    /** @param stamp of this write */
    public void apply(Patches patches, WriteStamp stamp) {
        SortedMap<Integer, byte[]> contents = new TreeMap<>();
        int size = before.pageBytes();
        for (Patches.Patch patch : patches.all()) {
            for (int at = patch.offset(); at < patch.end(); ) {
                byte[] content = contents.computeIfAbsent(
                        at / size, number -> read(number).bytes().clone());
                int count = Math.min(patch.end() - at, size - at % size);
                System.arraycopy(patch.bytes().array(), at - patch.offset(), content, at % size, count);
                at += count;
            }
        }
        contents.forEach((number, content) -> {
            StringPage old = pages.getOrDefault(number, StringPage.zeros(size));
            pages.put(
                    number,
                    patches.type() == Patches.Type.BITS ? old.withBits(content) : old.withBytes(content, stamp));
        });
        length = patches.lengthAfter(length);
    }

    private StringPage read(int number) {
        for (Leaf leaf : rows.apply(number)) {
            if (before.mergeInto(pages, leaf)) {
                merged.add(leaf.dot());
            }
        }
        return pages.getOrDefault(number, StringPage.zeros(before.pageBytes()));
    }

    /** Writes the header with all pages. The string must have had no rows. */
    public void writeInline(RowEdit key, long expiresMillis) {
        pages.values().removeIf(StringPage::isUnwritten);
        key.putHeader(PageLeaves.headerOf(before.origin(), length, pages), expiresMillis);
    }

    /**
     * @param first the first event of the write
     * @param rowOf gives the changes of the row of the page with a name
     */
    public void writeToRows(RowEdit key, long expiresMillis, Dot first, Function<Bytes, RowEdit> rowOf) {
        pages.forEach((number, page) -> {
            if (!page.isUnwritten()) {
                rowOf.apply(PageLeaves.nameOf(number))
                        .putPage(PageLeaves.pathOf(number), PageLeaves.payloadOf(before.origin(), page), merged);
            }
        });
        long firstCopy = before.inline().isEmpty() ? 0 : first.counter();
        key.putHeader(PageLeaves.headerOf(before.origin(), length, before.copies(), firstCopy), expiresMillis);
    }
}
