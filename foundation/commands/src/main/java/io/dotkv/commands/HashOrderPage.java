package io.dotkv.commands;

import io.dotkv.kernel.collections.Element;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * One page of a scan, with elements in the order of their hashes. An element that exists during the whole scan is on
 * exactly one page.
 *
 * @param next the cursor of the next page, or 0 after the last. It is the first 53 bits of a hash, since some clients
 *     keep a cursor in a double
 */
public record HashOrderPage(List<Element> elements, long next) {

    /** A page ends with the element that takes it beyond this number of bytes. */
    public static final int BYTES = 1 << 20;

    /**
     * The most elements of a page. They stay within the {@link Allowance#MAX_ITEMS} items of one reply even if each
     * element takes three items: its name, its score or position, and its value.
     */
    public static final int MAX_COUNT = 50_000;

    private static final int CURSOR_BITS = 53;
    private static final int DROPPED_BITS = Long.SIZE - 1 - CURSOR_BITS;

    public static HashOrderPage read(SlotElements of, long cursor, long count, long mostBytes) {
        List<Element> elements = new ArrayList<>();
        if (cursor >>> CURSOR_BITS != 0) {
            return new HashOrderPage(elements, 0);
        }
        long bytes = 0;
        for (Iterator<Element> scan = of.scan(cursor << DROPPED_BITS); scan.hasNext(); ) {
            Element element = scan.next();
            boolean isFull = elements.size() >= Math.min(count, MAX_COUNT) || bytes > mostBytes;
            if (isFull && cursorOf(element) != cursorOf(elements.getLast())) {
                return new HashOrderPage(elements, cursorOf(element));
            }
            elements.add(element);
            bytes += element.sizeBytes();
        }
        return new HashOrderPage(elements, 0);
    }

    private static long cursorOf(Element element) {
        return Element.hashOf(element.name()) >>> DROPPED_BITS;
    }
}
