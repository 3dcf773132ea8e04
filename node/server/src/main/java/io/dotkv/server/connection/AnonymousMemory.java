package io.dotkv.server.connection;

import io.dotkv.kernel.ByteBudget;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Limits the buffers of all connections that have not authenticated yet. Every buffer that such a connection has read
 * counts, since a decoder may keep it. At the limit, the connections with the most are closed: a client needs only a
 * few small ones to authenticate.
 *
 * <p>Threading: any thread.
 */
final class AnonymousMemory {
    private final Map<OpenConnection, Long> held = new HashMap<>();
    private final Map<OpenConnection, Long> closing = new HashMap<>();
    private final ByteBudget ofOpen;
    private final ByteBudget ofAll;

    AnonymousMemory(long maxBytes) {
        this.ofOpen = new ByteBudget(maxBytes);
        this.ofAll = new ByteBudget(2 * maxBytes);
    }

    /**
     * Whether no further buffer may be kept. A closed connection frees its buffers only after its event loop has read
     * from all others, and those can be thousands.
     */
    boolean isFull() {
        return ofAll.isExceeded();
    }

    synchronized void add(OpenConnection connection, long more) {
        held.merge(connection, more, Long::sum);
        ofOpen.add(more);
        ofAll.add(more);
        if (!ofOpen.isExceeded()) {
            return;
        }
        List<OpenConnection> largestFirst = held.entrySet().stream()
                .sorted(Map.Entry.<OpenConnection, Long>comparingByValue().reversed())
                .map(Map.Entry::getKey)
                .toList();
        // A quarter is freed, so that not every read has to sort.
        long keptBytes = ofOpen.maxBytes() - ofOpen.maxBytes() / 4;
        for (int next = 0; next < largestFirst.size() && ofOpen.heldBytes() > keptBytes; next++) {
            OpenConnection largest = largestFirst.get(next);
            long its = Objects.requireNonNull(held.remove(largest));
            ofOpen.release(its);
            closing.merge(largest, its, Long::sum);
            largest.abort();
        }
    }

    /** The connection has authenticated or is closed. */
    synchronized void release(OpenConnection connection) {
        long open = Objects.requireNonNullElse(held.remove(connection), 0L);
        ofOpen.release(open);
        ofAll.release(open + Objects.requireNonNullElse(closing.remove(connection), 0L));
    }
}
