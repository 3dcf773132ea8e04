package io.dotkv.storage.replica;

import io.dotkv.kernel.ports.Clock;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.HomePromise;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The {@link HomePromise} of one replica, and its transitions. The promise is only in memory. A new replica object may
 * have forgotten a lease, and a new placement has other majorities than those that have granted leases. So in both
 * cases the replica behaves as if it had just granted one.
 *
 * <p>Any thread. Commands and deltas are checked without a lock.
 */
public final class EpochAcceptor {

    /** A tenth longer than the coordinator counts, whose clock may run at another rate. */
    private static final long LEASE_NANOS = EpochRequest.LEASE_NANOS * 11 / 10;

    /** After a drain that long programs have outlasted, commands run undisturbed for this time. */
    private static final long REST_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Coordinators stop sending the writes of an ended epoch long before this time has passed. */
    private static final long DOUBT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private volatile List<HomeEpoch> epochs = List.of();
    private volatile HomeEpoch resigned = HomeEpoch.NONE;
    private volatile Gate gate = Gate.OPEN;
    private volatile long drainUntilNanos;
    private long drainBeganNanos;
    private long leasedUntilNanos;
    private long placement = -1;

    /** Which commands the replica runs. */
    public enum Gate {
        OPEN,
        /** Only those of programs that have begun. */
        DRAINING,
        CLOSED
    }

    /** Notes the version of the partition's placement. Call this before each request. */
    public synchronized void placed(long version, long nowNanos) {
        if (version > placement) {
            placement = version;
            leasedUntilNanos = nowNanos + LEASE_NANOS;
        }
    }

    /** @param isStopping whether the process is about to stop, so that one drain may follow the other */
    public synchronized void take(EpochRequest request, boolean isStopping, long nowNanos) {
        if (!promised().equals(request.expected())) {
            return;
        }
        switch (request.action()) {
            case LEASE -> leasedUntilNanos = epochs.isEmpty() ? leasedUntilNanos : nowNanos + LEASE_NANOS;
            case PROMISE -> {
                if (!isLeased(nowNanos) && request.next().isAfter(promised())) {
                    epochs = List.of(request.next());
                }
            }
            case INHERIT -> {
                if (!epochs.isEmpty() && request.next().isAfter(promised())) {
                    epochs = Stream.concat(Stream.of(request.next()), epochs.stream())
                            .limit(HomePromise.MAX_EPOCHS)
                            .toList();
                }
            }
            case RESIGN -> {
                boolean hasRested = isStopping || nowNanos - drainUntilNanos > REST_NANOS;
                if (promised().isAfter(resigned) && (gate == Gate.OPEN || (gate == Gate.DRAINING && hasRested))) {
                    drainBeganNanos = nowNanos;
                    drainUntilNanos = nowNanos + EpochRequest.DRAIN_NANOS;
                    gate = Gate.DRAINING;
                }
            }
        }
    }

    /** Gives the drain that is under way the time of an urgent one. */
    public synchronized void extendDrain(long nowNanos) {
        if (gate == Gate.DRAINING && nowNanos - drainBeganNanos < EpochRequest.URGENT_DRAIN_NANOS) {
            drainUntilNanos = drainBeganNanos + EpochRequest.URGENT_DRAIN_NANOS;
        }
    }

    /** Stops all commands during a drain. If this returns true, {@link #resign} or {@link #reopen} must follow. */
    public synchronized boolean close() {
        boolean closes = gate == Gate.DRAINING;
        gate = closes ? Gate.CLOSED : gate;
        return closes;
    }

    public synchronized void reopen() {
        gate = Gate.DRAINING;
    }

    /** No program is left, and the changes of all commands are durable. */
    public synchronized void resign(HomeEpoch epoch) {
        resigned = resigned.max(epoch);
        gate = Gate.OPEN;
    }

    /** Which commands of an epoch may run at this replica, whose node has the number {@code own}. */
    public Gate gateFor(HomeEpoch epoch, int own, Clock clock) {
        // The gate is read first, because a resignation opens it last.
        Gate now = gate;
        List<HomeEpoch> held = epochs;
        boolean isHeld = !held.isEmpty() && (epoch.equals(held.get(0)) || held.contains(epoch));
        if (epoch.home() != own || !isHeld || held.get(0).home() != own || !epoch.isAfter(resigned)) {
            return Gate.CLOSED;
        }
        return now == Gate.DRAINING && clock.monotonicNanos() - drainUntilNanos >= 0 ? Gate.OPEN : now;
    }

    public boolean isDraining(Clock clock) {
        return gate != Gate.OPEN && clock.monotonicNanos() - drainUntilNanos < 0;
    }

    /** Whether a later promise has ended the epoch. Only coordinators of format 8 send deltas with an epoch. */
    public boolean hasEnded(HomeEpoch epoch) {
        return epoch.isEndedBy(epochs);
    }

    /** Whether an earlier process may have ended an epoch whose writes are still being sent. */
    public boolean mayHaveForgotten(Clock clock) {
        if (!epochs.isEmpty()) {
            return false;
        }
        synchronized (this) {
            return placement < 0 || clock.monotonicNanos() - leasedUntilNanos < DOUBT_NANOS;
        }
    }

    public HomeEpoch promised() {
        List<HomeEpoch> held = epochs;
        return held.isEmpty() ? HomeEpoch.NONE : held.getFirst();
    }

    public synchronized HomePromise report(HomePromise.Standing standing, long nowNanos) {
        return new HomePromise(standing, epochs, resigned, isLeased(nowNanos));
    }

    private boolean isLeased(long nowNanos) {
        return nowNanos - leasedUntilNanos < 0;
    }
}
