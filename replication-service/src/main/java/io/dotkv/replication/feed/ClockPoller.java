package io.dotkv.replication.feed;

import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import com.google.common.collect.TreeMultiset;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Follows the clock of one replica of each watched partition, for all watches of a node together. It prefers the own
 * replica, and turns to the next when one fails. Without watches it does nothing.
 *
 * <p>On the scheduler, but for {@link #source}.
 */
final class ClockPoller {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long REMOTE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long PLAN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long AVOID_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final RequestPorts port;
    private final Scheduler scheduler;
    private final Multiset<PartitionId> wanted = TreeMultiset.create();
    private final Map<PartitionId, Source> sources = new ConcurrentHashMap<>();
    private final Map<Avoided, Long> avoidedUntil = new LinkedHashMap<>();
    private final Map<ReplicaClient, Set<PartitionId>> plan = new LinkedHashMap<>();
    private final Set<ReplicaClient> resting = new LinkedHashSet<>();
    private final List<Runnable> waiting = new ArrayList<>();
    private Map<PartitionId, Source> earlier = Map.of();
    private long changes;
    private long wantedNanos;
    private long plannedNanos;
    private long comparedNanos;
    private boolean isTicking;

    /** The replica that serves a partition, and its clock a moment after it was asked. */
    record Source(ReplicaClient replica, DotSet clock, long askedNanos) {
        boolean isLike(@Nullable Source other) {
            return other != null && replica.equals(other.replica) && clock.equals(other.clock);
        }

        /** Whether the clock has all that the replica had at that time. */
        boolean isAfter(long nanos) {
            return askedNanos - nanos > 0;
        }
    }

    private record Avoided(PartitionId partition, NodeId node) {}

    ClockPoller(RequestPorts port, Scheduler scheduler) {
        this.port = port;
        this.scheduler = scheduler;
        this.comparedNanos = port.clock().monotonicNanos();
    }

    /** Any thread. */
    @Nullable
    Source source(PartitionId partition) {
        return sources.get(partition);
    }

    /** Grows when a source has changed. */
    long changes() {
        return changes;
    }

    /** Runs a task when sources have changed since that count, or within half a second. */
    void await(long seen, Runnable task) {
        waiting.add(task);
        if (seen != changes || !isTicking) {
            wake();
        }
    }

    void want(Collection<PartitionId> partitions) {
        wanted.addAll(partitions);
        wantedNanos = port.clock().monotonicNanos();
        plan();
        if (!isTicking) {
            tick();
        }
    }

    void release(Collection<PartitionId> partitions) {
        partitions.forEach(wanted::remove);
        plan();
    }

    /** A replica could not serve a partition. */
    void avoid(PartitionId partition, ReplicaClient replica) {
        avoidedUntil.put(new Avoided(partition, replica.node()), port.clock().monotonicNanos() + AVOID_NANOS);
        sources.remove(partition);
    }

    private void tick() {
        isTicking = !wanted.isEmpty();
        if (!isTicking || port.clock().monotonicNanos() - plannedNanos >= PLAN_NANOS) {
            plan();
        }
        // Watches that open or close put the next plan off, so this has a time of its own.
        if (!isTicking || port.clock().monotonicNanos() - comparedNanos >= PLAN_NANOS) {
            closeGaps();
        }
        long askedNanos = port.clock().monotonicNanos();
        plan.forEach((replica, partitions) -> {
            if (resting.add(replica)) {
                ReplicaClient.onEnd(
                        replica.storage().clocks(partitions),
                        outcome -> scheduler.execute(() -> polled(replica, partitions, askedNanos, outcome)));
            }
        });
        if (isTicking) {
            scheduler.schedule(this::tick, TICK_NANOS);
        }
    }

    /**
     * Prompts the replicas with a lasting gap to pull. Events behind a gap are not delivered, and those that a replica
     * makes by itself, as for an expiry, are not pushed to the others.
     */
    private void closeGaps() {
        Set<ReplicaClient> behind = new LinkedHashSet<>();
        earlier.forEach((partition, before) -> {
            Source now = sources.get(partition);
            if (now != null && !now.clock.base().containsAll(before.clock)) {
                behind.add(now.replica);
            }
        });
        behind.forEach(port.onUnconfirmed());
        earlier = new TreeMap<>(sources);
        comparedNanos = port.clock().monotonicNanos();
    }

    private void plan() {
        Topology topology = Objects.requireNonNull(port.topology().get());
        plannedNanos = port.clock().monotonicNanos();
        avoidedUntil.values().removeIf(until -> until - plannedNanos <= 0);
        plan.clear();
        for (PartitionId partition : wanted.elementSet()) {
            topology.layout().readersOf(partition).stream()
                    .map(topology::replica)
                    .filter(ReplicaClient::isReachable)
                    .min(Comparator.comparingLong((ReplicaClient each) ->
                                    avoidedUntil.getOrDefault(new Avoided(partition, each.node()), plannedNanos)
                                            - plannedNanos)
                            .thenComparing(each -> !each.isOwn()))
                    .ifPresent(replica -> plan.computeIfAbsent(replica, first -> new LinkedHashSet<>())
                            .add(partition));
        }
        sources.entrySet()
                .removeIf(each ->
                        !plan.getOrDefault(each.getValue().replica, Set.of()).contains(each.getKey()));
        wake();
    }

    private void polled(
            ReplicaClient replica, Set<PartitionId> asked, long askedNanos, Outcome<List<PartitionClock>> outcome) {
        scheduler.schedule(() -> resting.remove(replica), replica.isOwn() ? 0 : REMOTE_NANOS);
        Set<PartitionId> unanswered =
                new LinkedHashSet<>(Sets.intersection(asked, plan.getOrDefault(replica, Set.of())));
        boolean isChanged = false;
        if (outcome instanceof Outcome.Done<List<PartitionClock>>(List<PartitionClock> clocks)) {
            for (PartitionClock clock : clocks) {
                if (clock.voting() && unanswered.remove(clock.partition())) {
                    Source source = new Source(replica, clock.clock(), askedNanos);
                    Source before = sources.put(clock.partition(), source);
                    // A new watch waits for a clock from after its start.
                    isChanged |= before == null || !before.isLike(source) || !before.isAfter(wantedNanos);
                }
            }
        }
        unanswered.forEach(partition -> avoid(partition, replica));
        if (isChanged) {
            changes++;
            wake();
        }
    }

    private void wake() {
        waiting.forEach(scheduler::execute);
        waiting.clear();
    }
}
