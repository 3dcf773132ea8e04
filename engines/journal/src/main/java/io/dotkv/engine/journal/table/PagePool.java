package io.dotkv.engine.journal.table;

import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Pages of memory off the heap. They are taken from the system when they are first needed, and then reused, which
 * spares the page faults. Pages beyond the usual need come in small chunks, each of which goes back to the system when
 * all its pages are returned. So does the first chunk, once the pool is closed. A large first chunk lies in
 * {@link HugePages}. Any thread.
 */
public final class PagePool implements AutoCloseable {
    static final int PAGE_BITS = 17;
    static final int PAGE_BYTES = 1 << PAGE_BITS;

    /** For its index, and the rest of its last page. */
    private static final int SPARE_PAGES_PER_TABLE = 3;

    /** Freeing a chunk stops all threads for a moment. */
    private static final int CHUNK_PAGES = 32;

    private final Chunk first;

    /** The oldest first. */
    private final Map<MemorySegment.Scope, Chunk> chunks = new LinkedHashMap<>();

    private boolean closed;

    private static final class Chunk {
        final Arena arena = Arena.ofShared();
        final HugePages huge = new HugePages(arena);
        final Deque<MemorySegment> free = new ArrayDeque<>();
        final long mostPages;
        int pages;

        Chunk(long mostPages) {
            this.mostPages = mostPages;
        }

        boolean hasPage() {
            return !free.isEmpty() || pages < mostPages;
        }

        MemorySegment take() {
            if (!free.isEmpty()) {
                return free.pop();
            }
            MemorySegment page =
                    mostPages <= CHUNK_PAGES ? arena.allocate(PAGE_BYTES, Long.BYTES) : huge.allocate(PAGE_BYTES);
            pages++;
            return page;
        }
    }

    /** Keeps the pages that so many tables need, which have so many bytes together. */
    public PagePool(long usualBytes, int tables) {
        first = addChunk(usualBytes / PAGE_BYTES + (long) SPARE_PAGES_PER_TABLE * tables);
    }

    private Chunk addChunk(long mostPages) {
        Chunk chunk = new Chunk(mostPages);
        chunks.put(chunk.arena.scope(), chunk);
        return chunk;
    }

    /** A page with any content. It is of the oldest chunk that has one, so that the newer ones drain. */
    synchronized MemorySegment take() {
        checkState(!closed, "the pool is closed");
        for (Chunk chunk : chunks.values()) {
            if (chunk.hasPage()) {
                return chunk.take();
            }
        }
        return addChunk(CHUNK_PAGES).take();
    }

    synchronized void giveBack(List<MemorySegment> taken) {
        for (MemorySegment page : taken) {
            Chunk chunk = requireNonNull(chunks.get(page.scope()));
            chunk.free.push(page);
            freeIfUnused(chunk);
        }
    }

    /** What it has taken from the system. */
    public synchronized long sizeBytes() {
        return chunks.values().stream().mapToLong(chunk -> chunk.pages).sum() * PAGE_BYTES;
    }

    @Override
    public synchronized void close() {
        closed = true;
        freeIfUnused(first);
    }

    private void freeIfUnused(Chunk chunk) {
        if (chunk.free.size() == chunk.pages
                && (closed || !chunk.equals(first))
                && chunks.remove(chunk.arena.scope()) != null) {
            chunk.arena.close();
        }
    }
}
