package io.dotkv.engine.journal.events;

import io.dotkv.storage.api.engine.DamagedDataException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/** The bits of a filter, off the heap. */
final class FilterMemory implements AutoCloseable {
    /** Closing a shared arena stops every thread for a moment; so few bytes are left to the collector. */
    private static final int SMALL_BYTES = 4096;

    private static final int CACHE_LINE_BYTES = 64;

    private final MemorySegment segment;
    private final Runnable release;

    private FilterMemory(MemorySegment segment, Runnable release) {
        this.segment = segment;
        this.release = release;
    }

    @SuppressWarnings("MustBeClosedChecker") // The result closes the arena.
    static FilterMemory zeros(long bytes) {
        if (bytes <= SMALL_BYTES) {
            return new FilterMemory(Arena.ofAuto().allocate(bytes, CACHE_LINE_BYTES), () -> {});
        }
        Arena arena = Arena.ofShared();
        return new FilterMemory(arena.allocate(bytes, CACHE_LINE_BYTES), arena::close);
    }

    /** A part of a file: copied while the share of the filters lasts, and mapped beyond it. */
    static FilterMemory of(EventFolder folder, RunFile file, long position, long bytes) throws IOException {
        long counted = bytes <= SMALL_BYTES ? 0 : bytes;
        if (!folder.takeFilterBytes(counted)) {
            return mapped(file, position, bytes);
        }
        FilterMemory zeros = zeros(bytes);
        FilterMemory copy = new FilterMemory(zeros.segment, () -> {
            zeros.close();
            folder.returnFilterBytes(counted);
        });
        try {
            file.read(position, copy.segment);
            return copy;
        } catch (DamagedDataException e) {
            copy.close();
            throw e;
        }
    }

    @SuppressWarnings("MustBeClosedChecker") // The result closes the arena.
    private static FilterMemory mapped(RunFile file, long position, long bytes) throws IOException {
        Arena arena = Arena.ofShared();
        try {
            return new FilterMemory(file.map(position, bytes, arena), arena::close);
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
        release.run();
    }
}
