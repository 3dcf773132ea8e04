package io.dotkv.engine.journal.disk;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * An open file. Until {@link #sync} returns, the loss of power may leave any of the blocks that were written since the
 * last one, whole, in part or not at all. Any thread may read; one at a time writes. An interrupt does not close it.
 */
public interface DiskFile extends AutoCloseable {
    long size() throws IOException;

    /**
     * Fills the memory, on the heap or off it.
     *
     * @throws java.io.EOFException when the file ends before
     */
    void read(long position, MemorySegment into) throws IOException;

    /** Like {@link #read}, unless that would wait for the disk, or fail: then it returns false. */
    boolean readCached(long position, MemorySegment into);

    /** A part of the file that does not change any more, to be read until the arena is closed. May be a copy. */
    default MemorySegment map(long position, long size, Arena arena) throws IOException {
        MemorySegment copy = arena.allocate(size);
        read(position, copy);
        return copy;
    }

    void write(long position, MemorySegment from) throws IOException;

    /**
     * Writes whole blocks and makes them durable, past the system's cache where that is possible. Earlier writes need
     * not be durable after it. Position, address and size are multiples of {@link Disk#BLOCK_BYTES}.
     */
    void writeDurably(long position, MemorySegment from) throws IOException;

    void truncate(long size) throws IOException;

    /** Makes its content and its size durable. */
    void sync() throws IOException;

    @Override
    void close();
}
