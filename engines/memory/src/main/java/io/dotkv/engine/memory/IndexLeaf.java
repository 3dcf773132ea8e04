package io.dotkv.engine.memory;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The ids of the keys in a range, off the heap and in the order in which they came. An entry is one word: the key
 * abbreviated to the four bytes that follow a prefix of the range, and its id. So entries sort as numbers, and only
 * keys with equal abbreviations must be read to be ordered.
 *
 * <p>Entries are appended and struck out, and never move. Any thread reads; the writer changes it.
 */
final class IndexLeaf {
    static final int ENTRIES = Slabs.BLOCK_BYTES / Long.BYTES;

    private static final long END = 0;
    private static final long STRUCK = 1;

    /** The range begins here, inclusive. */
    final byte[] low;

    /** The range ends here, exclusive; null for the last one. */
    final byte @Nullable [] high;

    /** How many first bytes the abbreviations leave out. All keys of the range have them in common. */
    final int prefix;

    final long address;
    private final MemorySegment page;

    @Nullable
    IndexLeaf previous;

    @Nullable
    IndexLeaf next;

    int keys;
    private int taken;

    IndexLeaf(byte[] low, byte @Nullable [] high, int prefix, Pages pages, long address) {
        this.low = low;
        this.high = high;
        this.prefix = prefix;
        this.address = address;
        this.page = pages.at(address);
        page.asSlice(Pages.offset(address), Slabs.BLOCK_BYTES).fill((byte) 0);
    }

    /** The longest prefix of all keys in a range. */
    static int commonPrefix(byte[] low, byte @Nullable [] high) {
        return high == null ? 0 : Arrays.mismatch(low, high);
    }

    /** The abbreviation of a key. As signed numbers, those of greater keys are not smaller. */
    static int abbreviate(byte[] key, int prefix) {
        int bytes = 0;
        for (int index = prefix; index < prefix + Integer.BYTES; index++) {
            bytes = bytes << Byte.SIZE | (index < key.length ? key[index] & 0xff : 0);
        }
        return bytes ^ Integer.MIN_VALUE;
    }

    static long entry(int abbreviation, int id) {
        return (long) abbreviation << Integer.SIZE | id;
    }

    static int abbreviationOf(long entry) {
        return (int) (entry >> Integer.SIZE);
    }

    static int idOf(long entry) {
        return (int) entry;
    }

    /** Where the entries begin that have the abbreviation of the one at an index. */
    static int startOfTies(long[] sorted, int index) {
        int start = index;
        while (start > 0 && abbreviationOf(sorted[start - 1]) == abbreviationOf(sorted[index])) {
            start--;
        }
        return start;
    }

    /** Where they end, exclusive. */
    static int endOfTies(long[] sorted, int index) {
        int end = index + 1;
        while (end < sorted.length && abbreviationOf(sorted[end]) == abbreviationOf(sorted[index])) {
            end++;
        }
        return end;
    }

    /** Whether a key is below the end of the range. */
    boolean endsAfter(byte[] key) {
        return high == null || Arrays.compareUnsigned(key, high) < 0;
    }

    /** A copy of the entries. */
    long[] entries() {
        long[] entries = new long[ENTRIES];
        int count = 0;
        long entry;
        for (int index = 0; index < ENTRIES && (entry = Pages.acquire(page, offset(index))) != END; index++) {
            if (entry != STRUCK) {
                entries[count++] = entry;
            }
        }
        return count == ENTRIES ? entries : Arrays.copyOf(entries, count);
    }

    long[] sortedEntries() {
        long[] entries = entries();
        Arrays.sort(entries);
        return entries;
    }

    boolean isFull() {
        return taken == ENTRIES;
    }

    void append(long entry) {
        Pages.publish(page, offset(taken++), entry);
        keys++;
    }

    void strike(int id) {
        int index = 0;
        while (idOf(page.get(JAVA_LONG, offset(index))) != id) {
            index++;
        }
        Pages.publish(page, offset(index), STRUCK);
        keys--;
    }

    private long offset(int index) {
        return Pages.offset(address) + (long) index * Long.BYTES;
    }
}
