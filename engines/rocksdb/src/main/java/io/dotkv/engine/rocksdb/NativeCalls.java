package io.dotkv.engine.rocksdb;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.util.stream.Stream;
import org.rocksdb.Cache;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/**
 * What RocksDB's library offers to C but not to Java. An object of the C interface is a struct with one member: a
 * shared pointer for a cache, and a plain one for the writer of a file. The handle of a Java object is the address of
 * the first, and the value of the second. Any thread, once the library is loaded.
 */
@SuppressWarnings("restricted")
final class NativeCalls {
    private static final String SET_CAPACITY = "rocksdb_cache_set_capacity";
    private static final String DELETE_RANGE = "rocksdb_sstfilewriter_delete_range";
    private static final String FREE = "rocksdb_free";

    private NativeCalls() {}

    /** Linked at the first use. */
    private static final class LinkedCalls {
        static final MethodHandle RESIZING = link(SET_CAPACITY, ADDRESS, JAVA_LONG);
        static final MethodHandle DELETING =
                link(DELETE_RANGE, ADDRESS, ADDRESS, JAVA_LONG, ADDRESS, JAVA_LONG, ADDRESS);
        static final MethodHandle FREEING = link(FREE, ADDRESS);

        private LinkedCalls() {}

        private static MethodHandle link(String name, MemoryLayout... parameters) {
            return Linker.nativeLinker()
                    .downcallHandle(
                            SymbolLookup.loaderLookup().findOrThrow(name), FunctionDescriptor.ofVoid(parameters));
        }
    }

    /** Whether the library of this platform exports them. */
    static boolean areAvailable() {
        SymbolLookup library = SymbolLookup.loaderLookup();
        return Stream.of(SET_CAPACITY, DELETE_RANGE, FREE)
                .allMatch(name -> library.find(name).isPresent());
    }

    /** @param cache not closed */
    static void setCapacity(Cache cache, long bytes) {
        call(LinkedCalls.RESIZING, MemorySegment.ofAddress(cache.getNativeHandle()), bytes);
    }

    /** Adds a range tombstone to an open file. It hides no key of that file. */
    static void deleteRange(SstFileWriter writer, byte[] from, byte[] to) throws RocksDBException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment error = arena.allocate(ADDRESS);
            call(
                    LinkedCalls.DELETING,
                    arena.allocateFrom(JAVA_LONG, writer.getNativeHandle()),
                    arena.allocateFrom(JAVA_BYTE, from),
                    (long) from.length,
                    arena.allocateFrom(JAVA_BYTE, to),
                    (long) to.length,
                    error);
            MemorySegment text = error.get(ADDRESS, 0);
            if (text.address() != 0) {
                String message = text.reinterpret(Integer.MAX_VALUE).getString(0);
                call(LinkedCalls.FREEING, text);
                throw new RocksDBException(message);
            }
        }
    }

    private static void call(MethodHandle function, Object... arguments) {
        try {
            function.invokeWithArguments(arguments);
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call the library of RocksDB", e);
        }
    }
}
