package io.dotkv.engine.journal.table;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Pages of memory off the heap. They are taken from the system when they are first needed, and then reused, which
 * spares the page faults. All go back when the pool is closed and the last one is returned. Any thread.
 */
public final class PagePool implements AutoCloseable {
    static final int PAGE_BITS = 17;
    static final int PAGE_BYTES = 1 << PAGE_BITS;

    private final Arena arena = Arena.ofShared();
    private final Deque<MemorySegment> free = new ArrayDeque<>();
    private int pages;
    private boolean closed;

    /** A page with any content. */
    synchronized MemorySegment take() {
        if (!free.isEmpty()) {
            return free.pop();
        }
        MemorySegment page = arena.allocate(PAGE_BYTES, Long.BYTES);
        pages++;
        return page;
    }

    synchronized void giveBack(List<MemorySegment> taken) {
        taken.forEach(free::push);
        freeIfUnused();
    }

    /** What it has taken from the system. */
    public synchronized long sizeBytes() {
        return (long) pages * PAGE_BYTES;
    }

    @Override
    public synchronized void close() {
        closed = true;
        freeIfUnused();
    }

    private void freeIfUnused() {
        if (closed && free.size() == pages && arena.scope().isAlive()) {
            arena.close();
            free.clear();
            pages = 0;
        }
    }
}
