package io.dotkv.server.connection;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.dotkv.server.limits.MemoryPlan;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections that others have made to this node; never more than a bound.
 *
 * <p>At the bound, new connections take the places of strangers: those that have not authenticated within five seconds,
 * or whose address has many such. Then they take those of clients that have been idle longest, if that is at least five
 * seconds; else they are refused. Connections of other nodes, and those of clients with a call, are not closed.
 *
 * <p>Threading: any thread; connections are taken on one at a time.
 */
public final class Connections {
    /** How long a client's connection is left alone, however many others wait. */
    static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** One in so many is closed at once, so that not every new connection has to look for room. */
    private static final int CLOSED_AT_ONCE = 64;

    /** So many connections of one address get their time to authenticate. */
    private static final int FEW_STRANGERS = 8;

    private static final Logger LOG = LoggerFactory.getLogger(Connections.class);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final int bound;
    private final LongSupplier nanoTime;
    private final Set<OpenConnection> open = ConcurrentHashMap.newKeySet();
    private final int perAddress;
    private final Multiset<InetAddress> addresses = ConcurrentHashMultiset.create();
    private List<OpenConnection> leaving = List.of();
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
    public static int bound(FileLimits files, MemoryPlan memory) {
        return (int) Math.min(files.connections(), memory.connections());
    }

    int count() {
        return open.size();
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
        // They no longer count, so there is never more than one such group.
        leaving.forEach(OpenConnection::abort);
        leaving = leastNeeded(now);
        for (OpenConnection connection : leaving) {
            open.remove(connection);
            if (connection.isTrusted()) {
                connection.leaveSoon();
            } else {
                connection.abort();
            }
        }
        if (leaving.isEmpty()) {
            lookAgainNanos = now + PAUSE_NANOS;
        }
        return !leaving.isEmpty();
    }

    private List<OpenConnection> leastNeeded(long now) {
        List<Candidate> all = open.stream()
                .map(connection -> new Candidate(connection, connection.isTrusted(), connection.idleNanos(now)))
                .toList();
        Multiset<InetAddress> strangers = HashMultiset.create();
        all.stream().filter(each -> !each.isTrusted).forEach(each -> strangers.add(each.connection.address()));
        return all.stream()
                .filter(each -> each.idleNanos >= IDLE_NANOS
                        || (!each.isTrusted && strangers.count(each.connection.address()) > FEW_STRANGERS))
                .sorted(Comparator.comparing(Candidate::isTrusted).thenComparingLong(each -> -each.idleNanos))
                .limit(1 + bound / CLOSED_AT_ONCE)
                .map(Candidate::connection)
                .toList();
    }

    /**
     * A handler that closes all connections of clients without a call when a read finds no network memory. They may
     * hold parts of frames, and each allocation that fails stops its event loop for half a second.
     */
    ChannelHandler onNoMemory() {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                if (cause instanceof OutOfMemoryError) {
                    List<OpenConnection> unused =
                            open.stream().filter(OpenConnection::isUnused).toList();
                    LOG.warn(
                            "The network memory is used up, so {} connections without a call are closed.",
                            unused.size());
                    unused.forEach(OpenConnection::abort);
                }
                context.fireExceptionCaught(cause);
            }
        };
    }
}
