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
 * <p>At the bound, new connections take the places of those of clients that have been idle longest, if that is at least
 * five seconds; else they are refused. Connections of other nodes, and those with a call under way, are not closed.
 *
 * <p>Threading: any thread; connections are taken on one at a time.
 */
public final class Connections {
    /** How long a client's connection is left alone, however many others wait. */
    static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** One in so many is closed at once, so that not every new connection has to look for room. */
    private static final int CLOSED_AT_ONCE = 64;

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final int bound;
    private final LongSupplier nanoTime;
    private final Set<OpenConnection> open = ConcurrentHashMap.newKeySet();
    private final int perAddress;
    private final Multiset<InetAddress> addresses = ConcurrentHashMultiset.create();
    private long lookAgainNanos;

    /** None yet, and never more than the bounds. */
    public Connections(int bound, int perAddress, LongSupplier nanoTime) {
        this.perAddress = perAddress;
        this.bound = bound;
        this.nanoTime = nanoTime;
        this.lookAgainNanos = nanoTime.getAsLong();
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
        List<OpenConnection> idle = open.stream()
                .filter(connection -> connection.idleNanos(now) >= IDLE_NANOS)
                .sorted(Comparator.comparingLong((OpenConnection connection) -> connection.idleNanos(now))
                        .reversed())
                .limit(1 + bound / CLOSED_AT_ONCE)
                .toList();
        for (OpenConnection connection : idle) {
            open.remove(connection);
            connection.leave();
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
