package io.dotkv.engine.memory;

import io.dotkv.engine.journal.table.HugePages;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.util.Arrays;

/**
 * All memory of a map: pages of one size, so that any free page serves any purpose. An address is the number of a page
 * and an offset in it; no page has the number 0.
 *
 * <p>Memory is taken from the system as it is needed and given back by {@link #close}, after which every access throws
 * {@link IllegalStateException}. One thread allocates and frees; any thread reads.
 */
final class Pages {
    private static final int BITS = 16;
    static final int BYTES = 1 << BITS;

    /** The address of nothing. */
    static final long NONE = 0;

    private static final int MOST_PAGES_AT_ONCE = 32;
    private static final VarHandle LONGS = ValueLayout.JAVA_LONG.varHandle();

    private final Arena arena = Arena.ofShared();
    private final HugePages hugePages = new HugePages(arena);
    private volatile MemorySegment[] segments = new MemorySegment[8];
    private int taken;
    private int[] free = new int[8];
    private int freeCount;

    static int number(long address) {
        return (int) (address >>> BITS);
    }

    static int offset(long address) {
        return (int) address & (BYTES - 1);
    }

    /** The page that has this address. */
    MemorySegment at(long address) {
        return segments[number(address)];
    }

    /** Reads a word of a page, and sees all that was written before it was {@linkplain #publish published}. */
    static long acquire(MemorySegment page, long offset) {
        return (long) LONGS.getAcquire(page, offset);
    }

    static void publish(MemorySegment page, long offset, long word) {
        LONGS.setRelease(page, offset, word);
    }

    /** The address of a page with any content. */
    long allocate() {
        if (freeCount == 0) {
            take(Math.clamp(taken / 16, 1, MOST_PAGES_AT_ONCE));
        }
        return (long) free[--freeCount] << BITS;
    }

    private void take(int count) {
        long bytes = (long) count * BYTES;
        MemorySegment block = bytes == HugePages.BYTES ? hugePages.allocate(bytes) : arena.allocate(bytes, Long.BYTES);
        MemorySegment[] all = segments;
        if (taken + count >= all.length) {
            all = Arrays.copyOf(all, 2 * (taken + count));
            free = Arrays.copyOf(free, all.length);
        }
        for (int index = 0; index < count; index++) {
            all[++taken] = block.asSlice((long) index * BYTES, BYTES);
            free[freeCount++] = taken;
        }
        segments = all;
    }

    void free(long address) {
        free[freeCount++] = number(address);
    }

    long usedBytes() {
        return (long) (taken - freeCount) * BYTES;
    }

    long takenBytes() {
        return (long) taken * BYTES;
    }

    void close() {
        arena.close();
    }
}
