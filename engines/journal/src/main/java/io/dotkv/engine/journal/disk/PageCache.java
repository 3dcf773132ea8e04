package io.dotkv.engine.journal.disk;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.ref.Reference;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads what Linux has of a file in memory, and never waits for the disk: {@code preadv2(2)} with RWF_NOWAIT. */
@SuppressWarnings("restricted")
final class PageCache {
    private static final int O_RDONLY_CLOEXEC = 0x80000;
    private static final int RWF_NOWAIT = 8;
    private static final int IOVEC_BYTES = 16;
    private static final int CHUNK_BYTES = 32 * 1024;

    private static final @Nullable MethodHandle OPEN =
            link("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT), Linker.Option.firstVariadicArg(2));
    private static final @Nullable MethodHandle CLOSE = link("close", FunctionDescriptor.ofVoid(JAVA_INT));
    private static final @Nullable MethodHandle PREADV2 =
            link("preadv2", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_INT));

    /** An iovec, and behind it room for the bytes: the system cannot write to the heap. */
    private static final ThreadLocal<MemorySegment> SCRATCH =
            ThreadLocal.withInitial(() -> Arena.ofAuto().allocate(IOVEC_BYTES + CHUNK_BYTES, IOVEC_BYTES));

    private PageCache() {}

    private static @Nullable MethodHandle link(String name, FunctionDescriptor type, Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        return linker.defaultLookup()
                .find(name)
                .map(function -> linker.downcallHandle(function, type, options))
                .orElse(null);
    }

    /** A descriptor of the file; negative when there is none, or the C library lacks the call. */
    static int open(Path file) {
        if (OPEN == null || PREADV2 == null) {
            return -1;
        }
        try (Arena arena = Arena.ofConfined()) {
            return (int) OPEN.invokeExact(arena.allocateFrom(file.toString()), O_RDONLY_CLOEXEC);
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call open", e);
        }
    }

    /** Whether all of the memory was filled. */
    static boolean read(int descriptor, long position, MemorySegment into) {
        MemorySegment scratch = SCRATCH.get();
        for (long done = 0; done < into.byteSize(); done += CHUNK_BYTES) {
            long count = Math.min(CHUNK_BYTES, into.byteSize() - done);
            scratch.set(JAVA_LONG, 0, scratch.address() + IOVEC_BYTES);
            scratch.set(JAVA_LONG, Long.BYTES, count);
            if (preadv2(descriptor, scratch, position + done) != count) {
                return false;
            }
            MemorySegment.copy(scratch, IOVEC_BYTES, into, done, count);
        }
        return true;
    }

    private static long preadv2(int descriptor, MemorySegment iovec, long position) {
        try {
            return PREADV2 == null
                    ? -1
                    : (long) PREADV2.invokeExact(descriptor, iovec.address(), 1, position, RWF_NOWAIT);
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call preadv2", e);
        } finally {
            Reference.reachabilityFence(iovec);
        }
    }

    static void close(int descriptor) {
        try {
            if (CLOSE != null) {
                CLOSE.invokeExact(descriptor);
            }
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call close", e);
        }
    }
}
