package io.dotkv.engine.journal.events;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/** The bits of a filter: off the heap, unless they are so few that freeing them would cost more than they do. */
final class FilterMemory implements AutoCloseable {
    private static final int MAX_HEAP_BYTES = 1024;
    private static final int CACHE_LINE_BYTES = 64;

    private final @Nullable Arena arena;
    private final MemorySegment segment;

    /** Zeros. */
    FilterMemory(long bytes) {
        arena = bytes <= MAX_HEAP_BYTES ? null : Arena.ofShared();
        segment =
                arena == null ? MemorySegment.ofArray(new byte[(int) bytes]) : arena.allocate(bytes, CACHE_LINE_BYTES);
    }

    private FilterMemory(Arena arena, MemorySegment segment) {
        this.arena = arena;
        this.segment = segment;
    }

    /** Maps a part of a file. */
    static FilterMemory mapped(RunFile file, long position, long bytes) throws IOException {
        Arena arena = Arena.ofShared();
        try {
            return new FilterMemory(arena, file.map(position, bytes, arena));
        } catch (IOException e) {
            arena.close();
            throw e;
        }
    }

    MemorySegment segment() {
        return segment;
    }

    @Override
    public void close() {
        if (arena != null) {
            arena.close();
        }
    }
}
