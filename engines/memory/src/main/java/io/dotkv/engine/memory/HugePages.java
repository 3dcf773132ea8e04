package io.dotkv.engine.memory;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/**
 * Memory that Linux may back by a transparent huge page, which spares random accesses most misses of the TLB. An arena
 * cannot provide it: it touches its memory before {@code madvise(2)} can be called. Any thread.
 */
@SuppressWarnings("restricted")
final class HugePages {
    static final long BYTES = 2 << 20;
    static final boolean ARE_SUPPORTED = System.getProperty("os.name", "").equals("Linux");

    private static final int MADV_HUGEPAGE = 14;

    private HugePages() {}

    /** Linked at the first use. */
    private static final class Calls {
        static final MethodHandle ALLOCATE =
                link("aligned_alloc", FunctionDescriptor.of(ADDRESS, JAVA_LONG, JAVA_LONG));
        static final MethodHandle ADVISE = link("madvise", FunctionDescriptor.ofVoid(ADDRESS, JAVA_LONG, JAVA_INT));
        static final MethodHandle FREE = link("free", FunctionDescriptor.ofVoid(ADDRESS));

        private Calls() {}

        private static MethodHandle link(String name, FunctionDescriptor type) {
            Linker linker = Linker.nativeLinker();
            return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type);
        }
    }

    /** So many {@link #BYTES} of any content, until the arena is closed. Ordinary pages where the system declines. */
    static MemorySegment allocate(Arena arena) {
        MemorySegment memory = allocateAndAdvise();
        if (memory.address() == 0) {
            throw new OutOfMemoryError("cannot allocate " + BYTES + " bytes off the heap");
        }
        return memory.reinterpret(BYTES, arena, HugePages::free);
    }

    private static MemorySegment allocateAndAdvise() {
        try {
            MemorySegment memory = (MemorySegment) Calls.ALLOCATE.invokeExact(BYTES, BYTES);
            if (memory.address() != 0) {
                Calls.ADVISE.invokeExact(memory, BYTES, MADV_HUGEPAGE);
            }
            return memory;
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call aligned_alloc and madvise", e);
        }
    }

    private static void free(MemorySegment memory) {
        try {
            Calls.FREE.invokeExact(memory);
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call free", e);
        }
    }
}
