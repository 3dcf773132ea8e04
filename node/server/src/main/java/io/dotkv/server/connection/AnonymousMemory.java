package io.dotkv.server.connection;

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
    private final long maxBytes;
    private final Map<OpenConnection, Long> held = new HashMap<>();
    private final Map<OpenConnection, Long> closing = new HashMap<>();
    private long bytes;
    private long closingBytes;

    AnonymousMemory(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /**
     * Whether no further buffer may be kept. A closed connection frees its buffers only after its event loop has read
     * from all others, and those can be thousands.
     */
    synchronized boolean isFull() {
        return bytes + closingBytes > 2 * maxBytes;
    }

    synchronized void add(OpenConnection connection, long more) {
        held.merge(connection, more, Long::sum);
        bytes += more;
        if (bytes <= maxBytes) {
            return;
        }
        List<OpenConnection> largestFirst = held.entrySet().stream()
                .sorted(Map.Entry.<OpenConnection, Long>comparingByValue().reversed())
                .map(Map.Entry::getKey)
                .toList();
        // A quarter is freed, so that not every read has to sort.
        for (int next = 0; next < largestFirst.size() && bytes > maxBytes - maxBytes / 4; next++) {
            OpenConnection largest = largestFirst.get(next);
            long its = Objects.requireNonNull(held.remove(largest));
            bytes -= its;
            closing.merge(largest, its, Long::sum);
            closingBytes += its;
            largest.abort();
        }
    }

    /** The connection has authenticated or is closed. */
    synchronized void release(OpenConnection connection) {
        bytes -= Objects.requireNonNullElse(held.remove(connection), 0L);
        closingBytes -= Objects.requireNonNullElse(closing.remove(connection), 0L);
    }
}
