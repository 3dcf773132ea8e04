package io.dotkv.redis.script;

import io.dotkv.commands.CommandException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/**
 * An instance of LuaJIT's own allocator, which gives the addresses of at most 47 bits that LuaJIT needs. Closing it
 * frees all its blocks. It is used by one thread at a time, and allocates nothing in Java: native code calls it.
 */
final class LuaAllocator {
    /*
     * An empty state, the owner, is the only way to get such an allocator. Closing the owner unmaps the allocator's
     * segments. But a block of 128 KiB or more can have a mapping of its own, which the allocator does not remember. So
     * each large block has a header with the previous and the next one.
     */
    @SuppressWarnings("restricted")
    static final MemorySegment MEMORY = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

    private static final int LARGE_BYTES = 64 << 10;
    private static final int HEADER_BYTES = 2 * Long.BYTES;
    private static final int NEXT = Long.BYTES;
    private static final MethodHandle ALLOCATE = functionOfLuaJit();

    /** Where LuaJIT writes the address of an allocator. */
    private final MemorySegment found = Arena.ofAuto().allocate(ValueLayout.JAVA_LONG);

    /** 0 until the first block is asked for, and again after {@link #freeAll}. */
    private long owner;

    private long allocator;
    private long firstLarge;

    /** Gives 0 if the system has no memory. */
    long allocate(long bytes) {
        if (owner == 0 && !open()) {
            return 0;
        } else if (bytes < LARGE_BYTES) {
            return invoke(0, 0, bytes);
        }
        return linked(invoke(0, 0, HEADER_BYTES + bytes));
    }

    /**
     * Resizes a block, or frees it if the new size is 0. If the system has no memory, it gives 0 and keeps the block.
     */
    long resize(long block, long oldBytes, long newBytes) {
        if (oldBytes < LARGE_BYTES && newBytes < LARGE_BYTES) {
            return invoke(block, oldBytes, newBytes);
        } else if (newBytes == 0) {
            return invoke(unlinked(block), HEADER_BYTES + oldBytes, 0);
        } else if (oldBytes >= LARGE_BYTES && newBytes >= LARGE_BYTES) {
            long header = unlinked(block);
            long moved = invoke(header, HEADER_BYTES + oldBytes, HEADER_BYTES + newBytes);
            long kept = linked(moved == 0 ? header : moved);
            return moved == 0 ? 0 : kept;
        }
        long moved = allocate(newBytes);
        if (moved != 0) {
            MemorySegment.copy(MEMORY, block, MEMORY, moved, Math.min(oldBytes, newBytes));
            resize(block, oldBytes, 0);
        }
        return moved;
    }

    /** Whether it has been asked for a block since it was made or emptied. */
    boolean isUsed() {
        return owner != 0;
    }

    /** Gives all memory back to the system. It can be used again afterwards. */
    void freeAll() {
        while (firstLarge != 0) {
            resize(firstLarge + HEADER_BYTES, LARGE_BYTES, 0);
        }
        if (owner != 0) {
            LuaFunction.CLOSE.call(owner);
            owner = 0;
        }
    }

    private boolean open() {
        owner = LuaFunction.NEW_STATE.call(0);
        if (owner != 0) {
            LuaFunction.GET_ALLOCATOR.call(owner, found.address());
            allocator = found.get(ValueLayout.JAVA_LONG, 0);
        }
        return owner != 0;
    }

    /** Adds a header to the list, and gives the block behind it. */
    private long linked(long header) {
        if (header == 0) {
            return 0;
        }
        MEMORY.set(ValueLayout.JAVA_LONG, header, 0);
        MEMORY.set(ValueLayout.JAVA_LONG, header + NEXT, firstLarge);
        if (firstLarge != 0) {
            MEMORY.set(ValueLayout.JAVA_LONG, firstLarge, header);
        }
        firstLarge = header;
        return header + HEADER_BYTES;
    }

    /** Takes a block off the list, and gives its header. */
    private long unlinked(long block) {
        long header = block - HEADER_BYTES;
        long previous = MEMORY.get(ValueLayout.JAVA_LONG, header);
        long next = MEMORY.get(ValueLayout.JAVA_LONG, header + NEXT);
        if (previous == 0) {
            firstLarge = next;
        } else {
            MEMORY.set(ValueLayout.JAVA_LONG, previous + NEXT, next);
        }
        if (next != 0) {
            MEMORY.set(ValueLayout.JAVA_LONG, next, previous);
        }
        return header;
    }

    private long invoke(long block, long oldBytes, long newBytes) {
        return LuaFunction.invoke(ALLOCATE, allocator, block, oldBytes, newBytes);
    }

    static CommandException noMemory() {
        return new CommandException("OOM this node has no memory for a script");
    }

    private static MethodHandle functionOfLuaJit() {
        long state = LuaFunction.NEW_STATE.call(0);
        if (state == 0) {
            throw noMemory();
        }
        long function = LuaFunction.GET_ALLOCATOR.call(state, 0);
        LuaFunction.CLOSE.call(state);
        return LuaFunction.bind(MemorySegment.ofAddress(function), "ppppp");
    }
}
