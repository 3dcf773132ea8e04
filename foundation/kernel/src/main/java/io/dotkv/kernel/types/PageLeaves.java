package io.dotkv.kernel.types;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.LeafKind;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The leaves of a {@link PagedString}, which is a string stored in pieces of a fixed size, its <i>pages</i>. The pages
 * of a short string are in its header, and those of a long one are {@linkplain ElementRows element rows} of the kind
 * {@link Kind#STRING}. The <i>header</i> is a leaf in the key's row. The {@linkplain StringOrigin origin} identifies
 * the write that began the string. Only headers and pages of the same string merge: their origins <i>match</i> if they
 * are equal, or if both strings began by changing an absent key. The numbers 20, 21 and 2 below are the type codes in a
 * leaf's path.
 *
 * <pre>
 * in the key's row    20           header: 0, origin, length, how many pages follow, (number, page) for each, padding;
 *                                  or, if the pages have rows: 1, origin, length, the dots with which earlier writes
 *                                  have copied pages to rows, and the counter of this write's first event if it has
 *                                  copied pages too, or else 0
 * in an element row   21, name, 2  origin, page. The name is the number of the page, in two bytes, or in three from
 *                                  65,536 on
 * </pre>
 *
 * <p>A write that moves a string to element rows <i>copies</i> the string's pages there. The header has the dots of
 * these copies, so that a replica can tell a page that has not arrived yet from an absent page, which reads as zeros.
 *
 * <p>The header of a string without element rows is padded with zeros to the length of the string. So any limit on the
 * bytes of a row also limits the size of the string that a reader builds from the row.
 */
public final class PageLeaves {
    static final byte PAGE = 21;

    /** A page that was decoded from the leaf of an element row. */
    record InRow(int number, StringOrigin origin, StringPage page) {}

    private PageLeaves() {}

    public static boolean isHeader(Leaf leaf) {
        return LeafKind.of(leaf) == LeafKind.HEADER;
    }

    public static boolean isOfPages(Leaf leaf) {
        return isHeader(leaf) || isPage(leaf) || isHead(leaf);
    }

    /**
     * Whether a leaf is a header or a page of a string with <i>wide</i> pages. These have
     * {@link PagedString#WIDE_PAGE_BYTES} instead of {@link PagedString#PAGE_BYTES}, so that a string that is written
     * as one value needs fewer rows.
     */
    public static boolean isOfWidePages(Leaf leaf) {
        StringOrigin origin = isHeader(leaf) || isPage(leaf) ? originOf(leaf) : null;
        return origin != null && origin.form() == StringOrigin.Form.WIDE_VALUE;
    }

    /** Whether a leaf is the header of a string beyond {@link PagedString#MAX_WHOLE_BYTES}, or a page beyond that. */
    public static boolean isBeyondWhole(Leaf leaf) {
        PagedString string = headerIn(leaf);
        InRow page = isPage(leaf) ? pageIn(leaf) : null;
        return (string != null && string.length() > PagedString.MAX_WHOLE_BYTES)
                || (page != null && page.number * page.origin.pageBytes() >= PagedString.MAX_WHOLE_BYTES);
    }

    static boolean isPage(Leaf leaf) {
        return LeafKind.of(leaf) == LeafKind.PAGE;
    }

    /** Whether a leaf is the head of the pages of a string. Unlike the head of a collection, it makes no key exist. */
    public static boolean isHead(Leaf leaf) {
        return LargeCollections.headOf(leaf) == Kind.STRING;
    }

    /** Whether a leaf is the header of a string whose pages have rows. */
    public static boolean needsRows(Leaf leaf) {
        return isHeader(leaf) && !leaf.payload().isEmpty() && leaf.payload().array()[0] == 1;
    }

    /**
     * Whether a leaf is the header of a string that began as a whole value, as by {@code SET}. Of such concurrent
     * strings, the newest wins. Concurrent strings that began by changing an absent key, as by {@code SETBIT}, merge
     * instead.
     */
    static boolean isHeaderOfValue(Leaf leaf) {
        return isHeader(leaf) && leaf.payload().length() > 1 && leaf.payload().array()[1] != StringOrigin.BLANK_CODE;
    }

    public static boolean needRows(List<Leaf> leaves) {
        for (int index = 0; index < leaves.size(); index++) {
            if (needsRows(leaves.get(index))) {
                return true;
            }
        }
        return false;
    }

    /** Whether a leaf is a header or a page, and merges with another leaf of its row because their origins match. */
    public static boolean mergesWithAnother(Leaf leaf, List<Leaf> row) {
        StringOrigin origin = originOf(leaf);
        return origin != null
                && row.stream()
                        .filter(other -> !other.dot().equals(leaf.dot()))
                        .map(PageLeaves::originOf)
                        .anyMatch(other -> other != null && other.matches(origin));
    }

    private static @Nullable StringOrigin originOf(Leaf leaf) {
        PagedString string = headerIn(leaf);
        InRow page = pageIn(leaf);
        return string != null ? string.origin() : page != null ? page.origin : null;
    }

    /** Whether a leaf is a page that can be decoded. */
    public static boolean isValidPage(Leaf leaf) {
        return pageIn(leaf) != null;
    }

    /** The element name under which a page is stored. */
    public static Bytes nameOf(int number) {
        return Bytes.wrap(
                number >> Short.SIZE == 0
                        ? new byte[] {(byte) (number >> Byte.SIZE), (byte) number}
                        : new byte[] {(byte) (number >> Short.SIZE), (byte) (number >> Byte.SIZE), (byte) number});
    }

    static Bytes pathOf(int number) {
        byte[] name = nameOf(number).array();
        return Bytes.wrap(ByteBuffer.allocate(name.length + 3)
                .put(PAGE)
                .put((byte) name.length)
                .put(name)
                .put((byte) 2)
                .array());
    }

    static Bytes payloadOf(StringOrigin origin, StringPage page) {
        ByteWriter writer = new ByteWriter(origin.pageBytes() + 64);
        origin.write(writer);
        page.write(writer);
        return Bytes.wrap(writer.toByteArray());
    }

    /** The page in a leaf; null if the leaf is no page, or cannot be decoded. */
    static @Nullable InRow pageIn(Leaf leaf) {
        byte[] path = leaf.path().array();
        int number = 0;
        for (int at = 2; at < path.length - 1; at++) {
            number = (number << Byte.SIZE) | Byte.toUnsignedInt(path[at]);
        }
        if (!leaf.path().equals(pathOf(number))) {
            return null;
        }
        try {
            ByteReader reader = new ByteReader(leaf.payload().array());
            StringOrigin origin = StringOrigin.read(reader);
            InRow page = new InRow(number, origin, StringPage.read(reader, origin.pageBytes()));
            reader.expectEnd();
            return number < PagedString.MAX_BYTES / origin.pageBytes() ? page : null;
        } catch (MalformedException e) {
            return null;
        }
    }

    /** Encodes the header of a string whose pages are in the header. */
    static Bytes headerOf(StringOrigin origin, int length, SortedMap<Integer, StringPage> pages) {
        ByteWriter writer = begin(false, origin, length);
        writer.writeVarint(pages.size());
        pages.forEach((number, page) -> {
            writer.writeVarint(number);
            page.write(writer);
        });
        byte[] bytes = writer.toByteArray();
        return Bytes.wrap(bytes.length >= length ? bytes : Arrays.copyOf(bytes, length));
    }

    /** Encodes the header of a string whose pages are element rows. */
    static Bytes headerOf(StringOrigin origin, int length, DotSet copies, long firstCopy) {
        ByteWriter writer = begin(true, origin, length);
        Encoding.writeDotSet(writer, copies);
        writer.writeVarint(firstCopy);
        return Bytes.wrap(writer.toByteArray());
    }

    private static ByteWriter begin(boolean hasRows, StringOrigin origin, int length) {
        ByteWriter writer = new ByteWriter(64);
        writer.writeByte(hasRows ? 1 : 0);
        origin.write(writer);
        writer.writeVarint(length);
        return writer;
    }

    /**
     * Reads the dots of the events that have copied pages to element rows. A write stages its header last, so the pages
     * that it has copied have the dots just before the header's dot.
     */
    private static DotSet readCopies(ByteReader reader, Dot header) throws MalformedException {
        DotSet earlier = Encoding.readDotSet(reader);
        long first = reader.readVarint();
        return first < 1 || first > header.counter()
                ? earlier
                : earlier.union(
                        DotSet.upTo(header.actor(), header.counter()).minus(DotSet.upTo(header.actor(), first - 1)));
    }

    /** The string that one header describes; null if the leaf is no header, or cannot be decoded. */
    static @Nullable PagedString headerIn(Leaf leaf) {
        if (!isHeader(leaf)) {
            return null;
        }
        try {
            ByteReader reader = new ByteReader(leaf.payload().array());
            boolean hasRows = needsRows(leaf);
            if (reader.readByte() > 1) {
                return null;
            }
            StringOrigin origin = StringOrigin.read(reader);
            int length = reader.readSize(
                    hasRows ? PagedString.MAX_BYTES : leaf.payload().length());
            if (hasRows) {
                return new PagedString(
                        origin, length, true, Collections.emptySortedMap(), readCopies(reader, leaf.dot()));
            }
            SortedMap<Integer, StringPage> inline = new TreeMap<>();
            for (int left = reader.readSize(Math.ceilDiv(length, origin.pageBytes())); left > 0; left--) {
                inline.put(reader.readSize(length / origin.pageBytes()), StringPage.read(reader, origin.pageBytes()));
            }
            return new PagedString(origin, length, false, inline, DotSet.EMPTY);
        } catch (MalformedException e) {
            return null;
        }
    }
}
