package io.dotkv.engine.journal.table;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/**
 * Memory that Linux may back by transparent huge pages, which spare random accesses most misses of the TLB. An arena
 * cannot provide it: it touches its memory before {@code madvise(2)} can be called.
 *
 * <p>Blocks are slices of large reservations of addresses, which take memory only where they are touched. The C library
 * would give each aligned block two mappings, of which a process has about 65,000, and touch a second huge page for
 * its header. A reservation is as large as all before it, within bounds, so a small map also fits a system that counts
 * reserved memory as used. One thread at a time.
 */
@SuppressWarnings("restricted")
public final class HugePages {
    public static final long BYTES = 2 << 20;
    private static final boolean ARE_SUPPORTED =
            System.getProperty("os.name", "").equals("Linux");

    private static final long LEAST_RESERVATION_BYTES = 64 << 20;
    private static final long MOST_RESERVATION_BYTES = 1 << 30;
    private static final int PROT_READ_WRITE = 0x3;
    private static final int MAP_PRIVATE_ANONYMOUS = 0x22;
    private static final long MAP_FAILED = -1;
    private static final int MADV_HUGEPAGE = 14;

    private final Arena arena;
    private MemorySegment unused = MemorySegment.NULL;
    private long reservedBytes;

    /** @param arena whose close gives all blocks back */
    public HugePages(Arena arena) {
        this.arena = arena;
    }

    /** Linked at the first use. */
    private static final class Calls {
        static final MethodHandle MAP = link(
                "mmap", FunctionDescriptor.of(ADDRESS, ADDRESS, JAVA_LONG, JAVA_INT, JAVA_INT, JAVA_INT, JAVA_LONG));
        static final MethodHandle ADVISE = link("madvise", FunctionDescriptor.ofVoid(ADDRESS, JAVA_LONG, JAVA_INT));
        static final MethodHandle UNMAP = link("munmap", FunctionDescriptor.ofVoid(ADDRESS, JAVA_LONG));

        private Calls() {}

        private static MethodHandle link(String name, FunctionDescriptor type) {
            Linker linker = Linker.nativeLinker();
            return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type);
        }
    }

    /**
     * A block of zeros, which has ordinary pages where the system declines.
     *
     * @param bytes a multiple of 64. Blocks follow each other, so blocks of {@link #BYTES} are aligned to that size
     */
    public MemorySegment allocate(long bytes) {
        if (!ARE_SUPPORTED) {
            return arena.allocate(bytes, Long.BYTES);
        }
        if (unused.byteSize() < bytes) {
            unused = reserve(
                    Math.max(bytes, Math.clamp(reservedBytes, LEAST_RESERVATION_BYTES, MOST_RESERVATION_BYTES)));
            reservedBytes += unused.byteSize();
        }
        MemorySegment block = unused.asSlice(0, bytes);
        unused = unused.asSlice(bytes);
        return block;
    }

    /** What the alignment leaves over at the ends is never touched. */
    private MemorySegment reserve(long bytes) {
        long mappedBytes = bytes + BYTES;
        MemorySegment mapping = mapAndAdvise(mappedBytes);
        if (mapping.address() == MAP_FAILED) {
            throw new OutOfMemoryError("cannot reserve " + bytes + " bytes off the heap");
        }
        return mapping.reinterpret(mappedBytes, arena, start -> unmap(start, mappedBytes))
                .asSlice(-mapping.address() & (BYTES - 1), bytes);
    }

    private static MemorySegment mapAndAdvise(long bytes) {
        try {
            MemorySegment mapping = (MemorySegment)
                    Calls.MAP.invokeExact(MemorySegment.NULL, bytes, PROT_READ_WRITE, MAP_PRIVATE_ANONYMOUS, -1, 0L);
            if (mapping.address() != MAP_FAILED) {
                Calls.ADVISE.invokeExact(mapping, bytes, MADV_HUGEPAGE);
            }
            return mapping;
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call mmap and madvise", e);
        }
    }

    private static void unmap(MemorySegment start, long bytes) {
        try {
            Calls.UNMAP.invokeExact(start, bytes);
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call munmap", e);
        }
    }
}
