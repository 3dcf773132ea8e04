package io.dotkv.replication.epoch;

import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.HomeEpoch;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The {@link HomeLease} of each partition, and what else outlasts changes of the topology. Any thread. */
final class LeaseTable {

    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(6);

    private final AtomicReferenceArray<HomeLease> leases;
    private final AtomicLong polls = new AtomicLong();
    private final Map<Integer, HomeEpoch> latestByHome = new ConcurrentHashMap<>();
    private final Map<Integer, Long> risenNanosByHome = new ConcurrentHashMap<>();
    private volatile boolean outlastsMoves;
    private volatile long pollNanos;
    private volatile boolean isMoving;
    private volatile @Nullable Long movedNanos;

    LeaseTable(int partitions) {
        this.leases = new AtomicReferenceArray<>(
                Collections.nCopies(partitions, HomeLease.NONE).toArray(HomeLease[]::new));
    }

    HomeLease of(PartitionId partition) {
        return leases.get(partition.number());
    }

    HomeLease update(PartitionId partition, UnaryOperator<HomeLease> change) {
        return leases.updateAndGet(partition.number(), change);
    }

    void polled(HomeLease.Poll poll, HomeEpoch renewed, PromiseTally tally) {
        update(tally.electorate().partition(), lease -> lease.after(poll, renewed, tally, outlastsMoves));
    }

    /** How long the last poll of any group has taken. */
    long pollNanos() {
        return pollNanos;
    }

    void pollTook(long nanos) {
        pollNanos = nanos;
    }

    /** The number of a poll that is about to begin. */
    long nextPoll() {
        return polls.incrementAndGet();
    }

    long lastPoll() {
        return polls.get();
    }

    /** Notes an epoch that a home serves. */
    void served(HomeEpoch epoch, long nowNanos) {
        if (epoch.isAfter(latestByHome.getOrDefault(epoch.home(), epoch))) {
            risenNanosByHome.put(epoch.home(), nowNanos);
        }
        latestByHome.merge(epoch.home(), epoch, HomeEpoch::max);
    }

    /** The latest epoch that the member with this number has served in any partition. */
    HomeEpoch latestOf(int home) {
        return latestByHome.getOrDefault(home, HomeEpoch.NONE);
    }

    /**
     * The epoch that all partitions of a home should get; none while its latest one is new. The recoveries for that
     * epoch would slow down a takeover, and hold up the commands of partitions that the fault has not hit.
     */
    HomeEpoch settledOf(int home, long nowNanos) {
        Long risenNanos = risenNanosByHome.get(home);
        return risenNanos != null && nowNanos - risenNanos < SETTLE_NANOS ? HomeEpoch.NONE : latestOf(home);
    }

    /** When the last topology with moves was replaced; null if there was none. */
    @Nullable
    Long movedNanos() {
        return movedNanos;
    }

    void viewed(Topology topology, long nowNanos) {
        if (isMoving) {
            movedNanos = nowNanos;
        }
        isMoving = topology.agreement().state().layout().isMoving();
        // The recovery of a home brings it all batches of its region, but a move can bring commands from another one.
        outlastsMoves = !topology.hasRegions();
        latestByHome.clear();
    }
}
