package io.dotkv.engine.journal.table;

import static io.dotkv.engine.journal.table.PagePool.PAGE_BITS;
import static io.dotkv.engine.journal.table.PagePool.PAGE_BYTES;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Entries one behind the other, in pages. An entry is the address of the one before it with the same key, and then what
 * an {@link EncodedBatch} has. Only its value can cross the end of a page. A later entry has a higher address.
 *
 * <p>One thread appends; any thread reads entries whose addresses were published to it.
 */
final class Entries {
    /** The address of no entry, below all others. */
    static final int NONE = 0;

    /** Is set in the first field of an entry when a newer entry has its key. Addresses never have this bit. */
    private static final int SUPERSEDED = Integer.MIN_VALUE;

    private static final int HEADER_AT = Integer.BYTES;
    private static final int KEY_AT = HEADER_AT + EncodedBatch.HEADER_BYTES;
    private static final int IN_PAGE = PAGE_BYTES - 1;
    private static final ValueLayout.OfLong ORDERED_LONG =
            ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    private final PagePool pool;
    private volatile MemorySegment[] pages = {};
    private int end = NONE + 1;

    Entries(PagePool pool) {
        this.pool = pool;
    }

    /** Above all addresses so far, and not above any later one. For the thread that appends. */
    int end() {
        return end;
    }

    /** Appends the entry at an offset of an encoded batch, and returns its address. */
    int append(int previous, byte[] batch, int offset) {
        long header = EncodedBatch.longAt(batch, offset);
        int head = KEY_AT + EncodedBatch.keyLengthOf(header);
        int address = (end & IN_PAGE) + head < PAGE_BYTES ? end : (end | IN_PAGE) + 1;
        end = Math.addExact(address, head + EncodedBatch.valueLengthOf(header));
        while (pages.length <= (end - 1) >>> PAGE_BITS) {
            MemorySegment[] more = Arrays.copyOf(pages, pages.length + 1);
            more[pages.length] = pool.take();
            pages = more;
        }
        page(address).set(JAVA_INT_UNALIGNED, address & IN_PAGE, previous);
        if (previous != NONE) {
            page(previous).set(JAVA_INT_UNALIGNED, previous & IN_PAGE, previous(previous) | SUPERSEDED);
        }
        for (int at = address + HEADER_AT, from = offset; at < end; ) {
            int piece = Math.min(end - at, PAGE_BYTES - (at & IN_PAGE));
            MemorySegment.copy(batch, from, page(at), JAVA_BYTE, at & IN_PAGE, piece);
            at += piece;
            from += piece;
        }
        return address;
    }

    int previous(int address) {
        return page(address).get(JAVA_INT_UNALIGNED, address & IN_PAGE) & ~SUPERSEDED;
    }

    /** Whether the key has a newer entry, which need not be published yet. */
    boolean isSuperseded(int address) {
        return (page(address).get(JAVA_INT_UNALIGNED, address & IN_PAGE) & SUPERSEDED) != 0;
    }

    boolean isValue(int address) {
        return EncodedBatch.kindOf(header(address)) == EncodedBatch.VALUE;
    }

    byte[] key(int address) {
        return read(address + KEY_AT, EncodedBatch.keyLengthOf(header(address)));
    }

    byte[] value(int address) {
        long header = header(address);
        return read(address + KEY_AT + EncodedBatch.keyLengthOf(header), EncodedBatch.valueLengthOf(header));
    }

    /** Compares the key of an entry with a part of an array, by unsigned bytes. */
    int compareKey(int address, byte[] other, int offset, int length) {
        MemorySegment page = page(address);
        int at = (address & IN_PAGE) + KEY_AT;
        int own = EncodedBatch.keyLengthOf(page.get(ORDERED_LONG, at - EncodedBatch.HEADER_BYTES));
        int common = Math.min(own, length);
        int index = 0;
        for (; index + Long.BYTES <= common; index += Long.BYTES) {
            long left = page.get(ORDERED_LONG, at + index);
            long right = EncodedBatch.longAt(other, offset + index);
            if (left != right) {
                return Long.compareUnsigned(left, right);
            }
        }
        for (; index < common; index++) {
            int order = Byte.compareUnsigned(page.get(JAVA_BYTE, at + index), other[offset + index]);
            if (order != 0) {
                return order;
            }
        }
        return own - length;
    }

    /** Gives the pages back; nobody reads any more. */
    void free() {
        pool.giveBack(Arrays.asList(pages));
    }

    private long header(int address) {
        return page(address).get(ORDERED_LONG, (address & IN_PAGE) + HEADER_AT);
    }

    private byte[] read(int from, int length) {
        byte[] bytes = new byte[length];
        for (int done = 0; done < length; ) {
            int at = from + done;
            int piece = Math.min(length - done, PAGE_BYTES - (at & IN_PAGE));
            MemorySegment.copy(page(at), JAVA_BYTE, at & IN_PAGE, bytes, done, piece);
            done += piece;
        }
        return bytes;
    }

    private MemorySegment page(int address) {
        return pages[address >>> PAGE_BITS];
    }
}
