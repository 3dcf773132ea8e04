package io.dotkv.redis.script;

import io.dotkv.commands.CommandException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;

/**
 * The memory of one state of Lua. Blocks come from one region for as long as they fit, and then <i>spill</i> to a
 * {@link LuaAllocator}. A state that has not spilled lies wholly in the region, so a copy of the region is a snapshot
 * of the state. After each {@link #restore}, the same requests get the same addresses in the region.
 *
 * <p>It is used by one thread at a time.
 */
final class LuaHeap {

    /*
     * Pages of the region that are never touched cost nothing. Its freed blocks form a list for each size class, linked
     * by offsets in their first four bytes.
     */

    /** What a run may allocate behind the snapshot before it spills. */
    private static final int RUN_BYTES = 128 << 10;

    private static final int OWNER_BYTES = 16 << 10;
    private static final int ALIGNMENT = 16;

    /** Size classes are multiples of the alignment up to this size, and have four steps for each doubling above it. */
    private static final int SMALL_BYTES = 128;

    private static final int NONE = -1;
    private static final MemorySegment MEMORY = LuaAllocator.MEMORY;

    private final LuaAllocator ofRegion = new LuaAllocator();
    private final LuaAllocator spilled = new LuaAllocator();
    private final long region;
    private final int regionBytes;
    private final int[] firstFree;
    private int limit;
    private int top;
    private int snapshotBytes;

    /**
     * @param roomBytes the largest state of which it can take a snapshot
     * @throws CommandException if the system has no memory
     */
    LuaHeap(int roomBytes) {
        limit = roomBytes;
        regionBytes = 2 * roomBytes + RUN_BYTES;
        region = ofRegion.allocate(regionBytes);
        if (region == 0) {
            ofRegion.freeAll();
            throw LuaAllocator.noMemory();
        }
        firstFree = new int[classOf(regionBytes) + 1];
        Arrays.fill(firstFree, NONE);
    }

    /** The largest state whose heap, with its snapshot, takes at most so many bytes. */
    static long roomWithin(long bytes) {
        return (bytes - OWNER_BYTES - RUN_BYTES) / 2;
    }

    /** Whether a new block of this size would lie in the region. */
    private boolean fits(long bytes) {
        return bytes <= limit && (top + rounded((int) bytes) <= limit || firstFree[classOf((int) bytes)] != NONE);
    }

    /** Allocates, resizes or frees, as Lua asks of an allocator. It gives 0 if the system has no memory. */
    long reallocate(long block, long oldBytes, long newBytes) {
        if (block != 0 && (block < region || block >= region + regionBytes)) {
            return spilled.resize(block, oldBytes, newBytes);
        }
        long moved = newBytes == 0 ? 0 : allocate(newBytes);
        if (block != 0 && moved != 0) {
            MemorySegment.copy(MEMORY, block, MEMORY, moved, Math.min(oldBytes, newBytes));
        }
        if (block != 0 && (moved != 0 || newBytes == 0)) {
            int sizeClass = classOf((int) oldBytes);
            MEMORY.set(ValueLayout.JAVA_INT, block, firstFree[sizeClass]);
            firstFree[sizeClass] = (int) (block - region);
        }
        return moved;
    }

    private long allocate(long bytes) {
        if (!fits(bytes)) {
            return spilled.allocate(bytes);
        }
        int sizeClass = classOf((int) bytes);
        int offset = firstFree[sizeClass];
        if (offset == NONE) {
            offset = top;
            top += rounded((int) bytes);
        } else {
            firstFree[sizeClass] = MEMORY.get(ValueLayout.JAVA_INT, region + offset);
        }
        return region + offset;
    }

    /** Whether a block has been allocated outside the region, since the last {@link #restore}. */
    boolean hasSpilled() {
        return spilled.isUsed();
    }

    /** The most memory that this heap would take, without spilling, after a {@link #snapshot} at this moment. */
    long bytesWithSnapshot() {
        return OWNER_BYTES + 2L * top + RUN_BYTES;
    }

    /** Lets the region grow no further. A heap without a snapshot gains nothing from it. */
    void seal() {
        limit = top;
    }

    /** Saves the content, once, of a heap that has not spilled. The copy lies behind the room for a run. */
    void snapshot() {
        snapshotBytes = top;
        limit = top + RUN_BYTES;
        MemorySegment.copy(MEMORY, region, MEMORY, region + limit, snapshotBytes);
        Arrays.fill(firstFree, NONE);
    }

    /** Gives each byte of the region the value that it had at the snapshot. Frees the spilled blocks. */
    void restore() {
        spilled.freeAll();
        MemorySegment.copy(MEMORY, region + limit, MEMORY, region, snapshotBytes);
        MEMORY.asSlice(region + snapshotBytes, top - snapshotBytes).fill((byte) 0);
        top = snapshotBytes;
        Arrays.fill(firstFree, NONE);
    }

    /** Gives the memory back to the system. */
    void close() {
        spilled.freeAll();
        ofRegion.freeAll();
    }

    /** The distance between the size classes around this size. */
    private static int stepOf(int bytes) {
        return bytes <= SMALL_BYTES ? ALIGNMENT : Integer.highestOneBit(bytes - 1) / 4;
    }

    private static int rounded(int bytes) {
        int step = stepOf(bytes);
        return (bytes + step - 1) & -step;
    }

    private static int classOf(int bytes) {
        int shift = Integer.numberOfTrailingZeros(stepOf(bytes));
        return 4 * shift + ((bytes - 1) >> shift);
    }
}
