package io.dotkv.launcher.connection;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The connections that others have made to this node; never more than a bound.
 *
 * <p>At the bound, new connections take the places of those that have not authenticated within five seconds, and then
 * of those of clients that have been idle longest, if that is at least five seconds; else they are refused. Connections
 * of other nodes, and those of clients with a call under way, are not closed.
 *
 * <p>Threading: any thread; connections are taken on one at a time.
 */
public final class Connections {
    /** How long a client's connection is left alone, however many others wait. */
    static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** One in so many is closed at once, so that not every new connection has to look for room. */
    private static final int CLOSED_AT_ONCE = 64;

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * For each MiB of network memory, which is an eighth of all. A connection takes 8 kB of the heap, and 20 kB in all
     * with TLS, so they take a fifth of either.
     */
    private static final int PER_NETWORK_MIB = 80;

    private final int bound;
    private final LongSupplier nanoTime;
    private final Set<OpenConnection> open = ConcurrentHashMap.newKeySet();
    private final int perAddress;
    private final Multiset<InetAddress> addresses = ConcurrentHashMultiset.create();
    private long lookAgainNanos;

    /** A connection as it was at one moment, so that it does not change while it is sorted. */
    private record Candidate(OpenConnection connection, boolean isTrusted, long idleNanos) {}

    /** None yet, and never more than the bounds. */
    public Connections(int bound, int perAddress, LongSupplier nanoTime) {
        this.perAddress = perAddress;
        this.bound = bound;
        this.nanoTime = nanoTime;
        this.lookAgainNanos = nanoTime.getAsLong();
    }

    /** The most connections that a node has the files and the memory for. */
    public static int bound(FileLimits files, long networkBytes) {
        return (int) Math.min(files.connections(), (networkBytes * PER_NETWORK_MIB) >> 20);
    }

    /** Takes a connection, unless there are too many. */
    synchronized Optional<OpenConnection> take(Channel channel) {
        if (channel.remoteAddress() == null) {
            return Optional.empty();
        }
        OpenConnection taken = new OpenConnection(channel, nanoTime);
        if (addresses.count(taken.address()) >= perAddress || (open.size() >= bound && !makeRoom())) {
            return Optional.empty();
        }
        open.add(taken);
        addresses.add(taken.address());
        var _ = channel.closeFuture().addListener(_ -> {
            open.remove(taken);
            addresses.remove(taken.address());
        });
        return Optional.of(taken);
    }

    /** Looks at all of them, so it is not done again soon when it found nothing. */
    private boolean makeRoom() {
        long now = nanoTime.getAsLong();
        if (now - lookAgainNanos < 0) {
            return false;
        }
        List<Candidate> idle = open.stream()
                .map(connection -> new Candidate(connection, connection.isTrusted(), connection.idleNanos(now)))
                .filter(each -> each.idleNanos >= IDLE_NANOS)
                .sorted(Comparator.comparing(Candidate::isTrusted).thenComparingLong(each -> -each.idleNanos))
                .limit(1 + bound / CLOSED_AT_ONCE)
                .toList();
        for (Candidate each : idle) {
            open.remove(each.connection);
            if (each.isTrusted) {
                each.connection.leave();
            } else {
                each.connection.abort();
            }
        }
        if (idle.isEmpty()) {
            lookAgainNanos = now + PAUSE_NANOS;
        }
        return !idle.isEmpty();
    }

    int count() {
        return open.size();
    }
}
