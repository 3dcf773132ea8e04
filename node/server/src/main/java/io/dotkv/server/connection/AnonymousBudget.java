package io.dotkv.server.connection;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the time that the event loops spend on connections that have not authenticated yet: a twentieth for each
 * address, and less while all together take more than a tenth. This gives nodes and users priority during a flood.
 * Received bytes count as time. An address from which somebody has authenticated keeps its twentieth, so that nodes and
 * clients can connect again during a flood from others.
 *
 * <p>Each address has a virtual clock, as in the generic cell rate algorithm. Threading: any thread.
 */
final class AnonymousBudget {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long BURST_NANOS = 10 * SECOND;
    private static final int SHARE = 20;
    private static final int MAX_BUSY = 64;
    private static final int MAX_ADDRESSES = 50_000;

    private final LongSupplier nanoTime;
    private final Map<InetAddress, Long> clocks = new HashMap<>();
    private final SequencedSet<InetAddress> known = new LinkedHashSet<>();
    private long countedNanos;
    private long recentNanos;
    private long busy = 1;

    AnonymousBudget(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.countedNanos = nanoTime.getAsLong();
    }

    /** A connection from this address has authenticated. */
    synchronized void remember(InetAddress address) {
        known.addLast(address);
        if (known.size() > MAX_ADDRESSES) {
            known.removeFirst();
        }
    }

    synchronized boolean isKnown(InetAddress address) {
        return known.contains(address);
    }

    /** Counts work, or returns it if it is negative; how long the address has to wait, in nanoseconds. */
    synchronized long charge(InetAddress address, long workNanos) {
        long now = nanoTime.getAsLong();
        if (now - countedNanos > SECOND) {
            countedNanos = now;
            clocks.values().removeIf(clock -> clock - now < 0);
            busy = Math.clamp(recentNanos > SECOND / 10 ? busy * 4 : busy / 2, 1, MAX_BUSY);
            recentNanos = 0;
        }
        recentNanos += workNanos;
        long ahead = Math.max(0, clocks.getOrDefault(address, now) - now)
                + workNanos * SHARE * (isKnown(address) ? 1 : busy);
        if (clocks.size() < MAX_ADDRESSES || clocks.containsKey(address)) {
            clocks.put(address, now + ahead);
        }
        return Math.max(0, ahead - BURST_NANOS);
    }
}
