package io.dotkv.transfer.compare;

import io.dotkv.cli.api.ExitCode;
import io.dotkv.client.data.Bytes;
import io.dotkv.commands.Glob;
import io.dotkv.transfer.RecordCodec;
import io.dotkv.transfer.redis.NotImported;
import io.dotkv.transfer.redis.Primaries;
import io.dotkv.transfer.redis.SourceConnection;
import io.dotkv.transfer.redis.SourceException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Hears which keys change, through {@code CLIENT TRACKING}. Unlike keyspace notifications, that needs no setting at the
 * server, tells of flushes, and ends the connection if a message may be lost. It names no database. A thread reads each
 * connection; one thread calls the methods.
 */
final class ChangeTracking implements AutoCloseable {

    private static final long POLL_NANOS = 50_000_000;

    private final KeySet changed;
    private final io.dotkv.kernel.Bytes pattern;
    private final List<SourceConnection> connections = new ArrayList<>();
    private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
    private volatile boolean isClosed;

    /** @param changed gets the keys that match the pattern */
    ChangeTracking(KeySet changed, String pattern) {
        this.changed = changed;
        this.pattern = io.dotkv.kernel.Bytes.utf8(pattern);
    }

    void follow(Primaries primaries) {
        for (int primary = 0; primary < primaries.count(); primary++) {
            SourceConnection server = primaries.connect(primary, 0);
            connections.add(server);
            try {
                long id = SourceConnection.number(server.call("CLIENT", "ID"));
                var _ = server.calls(List.of(
                        List.of("CLIENT", "TRACKING", "ON", "REDIRECT", id, "BCAST"),
                        List.of("SUBSCRIBE", "__redis__:invalidate")));
            } catch (NotImported refused) {
                throw new SourceException(
                        ExitCode.REFUSED, "--pause needs CLIENT TRACKING, but " + refused.getMessage());
            }
            Thread.startVirtualThread(() -> {
                while (read(server)) {
                    LockSupport.parkNanos(POLL_NANOS);
                }
            });
        }
    }

    /**
     * Returns when the set has all that the servers have told so far.
     *
     * @throws SourceException if changes may have been missed
     */
    void catchUp() {
        connections.forEach(this::read);
        RuntimeException failed = failure.get();
        if (failed != null) {
            throw failed;
        }
    }

    /** Returns whether there can be more to read. */
    private boolean read(SourceConnection server) {
        synchronized (server) {
            if (isClosed || failure.get() != null) {
                return false;
            }
            try {
                server.readMessages(this::note);
                return true;
            } catch (NotImported strange) {
                failure.compareAndSet(
                        null, new SourceException(ExitCode.REFUSED, String.valueOf(strange.getMessage())));
            } catch (RuntimeException broken) {
                failure.compareAndSet(null, broken);
            }
            return false;
        }
    }

    /** A message has nil in place of the keys if any key may have changed. */
    private void note(List<?> message) {
        if (message.getLast() instanceof List<?> keys) {
            for (Object each : keys) {
                Bytes key = SourceConnection.bytes(each);
                if (Glob.matches(pattern, RecordCodec.stored(key))) {
                    changed.add(key);
                }
            }
        } else {
            changed.addAllKeys();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        for (SourceConnection server : connections) {
            synchronized (server) {
                server.close();
            }
        }
    }
}
