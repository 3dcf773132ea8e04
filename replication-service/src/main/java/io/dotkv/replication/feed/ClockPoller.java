package io.dotkv.replication.feed;

import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import com.google.common.collect.TreeMultiset;
import io.dotkv.cluster.api.layout.Regions;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Requests;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Follows the clock of one replica of each watched partition, for all watches of a node together. It prefers the own
 * replica, then those of its region, and turns to the next when one fails. Without watches it does nothing.
 *
 * <p>A storage is asked again after a rest, once it has said that its clocks may have changed. One in this process says
 * so when they have, and any other at once. The rest lets the watches take many writes in one answer.
 *
 * <p>On the scheduler of the watches.
 */
final class ClockPoller {
    private static final long OWN_REST_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long REMOTE_REST_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long AVOID_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final RequestPorts port;
    private final Scheduler scheduler;
    private final Consumer<ReplicaClient> onLacksFar;
    private final Set<Feed> feeds = new LinkedHashSet<>();
    private final Multiset<PartitionId> wanted = TreeMultiset.create();
    private final Map<PartitionId, Source> sources = new LinkedHashMap<>();
    private final Map<Avoided, Long> avoidedUntil = new LinkedHashMap<>();
    private final Map<ReplicaClient, Set<PartitionId>> plan = new LinkedHashMap<>();
    private final Set<ReplicaClient> resting = new LinkedHashSet<>();

    /** Those that have signalled no change since they were asked. */
    private final Set<ReplicaClient> unchanged = new LinkedHashSet<>();

    private Map<PartitionId, Source> earlier = Map.of();
    private long wantedNanos;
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

    /** @param onLacksFar is told which replica lacks events of other regions, and none of its own */
    ClockPoller(RequestPorts port, Scheduler scheduler, Consumer<ReplicaClient> onLacksFar) {
        this.onLacksFar = onLacksFar;
        this.port = port;
        this.scheduler = scheduler;
    }

    @Nullable
    Source source(PartitionId partition) {
        return sources.get(partition);
    }

    /** Wakes a watch whenever sources have changed, and twice a second. */
    void want(Feed feed, Collection<PartitionId> partitions) {
        feeds.add(feed);
        wanted.addAll(partitions);
        wantedNanos = port.clock().monotonicNanos();
        if (isTicking) {
            plan();
        } else {
            tick();
        }
    }

    void release(Feed feed, Collection<PartitionId> partitions) {
        feeds.remove(feed);
        partitions.forEach(wanted::remove);
        plan();
    }

    void wakeAll() {
        feeds.forEach(Feed::wake);
    }

    /** A replica could not serve these partitions. */
    void avoid(ReplicaClient replica, Set<PartitionId> partitions) {
        for (PartitionId partition : partitions) {
            avoidedUntil.put(
                    new Avoided(partition, replica.node()), port.clock().monotonicNanos() + AVOID_NANOS);
            sources.remove(partition);
        }
        plan.keySet().forEach(this::poll);
    }

    private void tick() {
        isTicking = !feeds.isEmpty();
        plan();
        closeGaps();
        wakeAll();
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
        Set<ReplicaClient> behindFar = new LinkedHashSet<>();
        earlier.forEach((partition, before) -> {
            Source now = sources.get(partition);
            if (now != null && !now.clock.base().containsAll(before.clock)) {
                (areFar(before.clock.minus(now.clock.base()), now.replica) ? behindFar : behind).add(now.replica);
            }
        });
        behind.forEach(port.onUnconfirmed());
        behindFar.forEach(onLacksFar);
        earlier = new TreeMap<>(sources);
    }

    private boolean areFar(DotSet events, ReplicaClient replica) {
        Regions regions = Objects.requireNonNull(port.topology().get())
                .agreement()
                .state()
                .regions();
        return regions.isOn()
                && events.actors().stream()
                        .noneMatch(actor -> regions.of(actor.node()).equals(replica.region()));
    }

    private void plan() {
        Topology topology = Objects.requireNonNull(port.topology().get());
        long nowNanos = port.clock().monotonicNanos();
        avoidedUntil.values().removeIf(until -> until - nowNanos <= 0);
        plan.clear();
        for (PartitionId partition : wanted.elementSet()) {
            topology.layout().readersOf(partition).stream()
                    .map(topology::replica)
                    .filter(ReplicaClient::isReachable)
                    .min(Comparator.comparingLong((ReplicaClient each) ->
                                    avoidedUntil.getOrDefault(new Avoided(partition, each.node()), nowNanos) - nowNanos)
                            .thenComparing(ReplicaClient::isFar)
                            .thenComparing(each -> !each.isOwn()))
                    .ifPresent(replica -> plan.computeIfAbsent(replica, first -> new LinkedHashSet<>())
                            .add(partition));
        }
        sources.entrySet()
                .removeIf(each ->
                        !plan.getOrDefault(each.getValue().replica, Set.of()).contains(each.getKey()));
        plan.keySet().forEach(this::poll);
    }

    private void poll(ReplicaClient replica) {
        Set<PartitionId> partitions = plan.get(replica);
        if (partitions == null
                || (unchanged.contains(replica) && partitions.stream().allMatch(each -> isFresh(sources.get(each))))
                || !resting.add(replica)) {
            return;
        }
        // In this order: a change that the clocks do not show comes after the wish for a signal.
        if (unchanged.add(replica)) {
            var _ = replica.storage()
                    .nextChange()
                    .thenRun(() -> scheduler.execute(() -> pollWithout(unchanged, replica)));
        }
        long askedNanos = port.clock().monotonicNanos();
        ReplicaClient.onEnd(
                replica.storage().call(new Requests.Clocks(partitions)),
                outcome -> scheduler.execute(() -> polled(replica, partitions, askedNanos, outcome)));
    }

    private void pollWithout(Set<ReplicaClient> reason, ReplicaClient replica) {
        reason.remove(replica);
        poll(replica);
    }

    /** A new watch waits for a clock from after its start. */
    private boolean isFresh(@Nullable Source source) {
        return source != null && source.isAfter(wantedNanos);
    }

    private void polled(
            ReplicaClient replica, Set<PartitionId> asked, long askedNanos, Outcome<List<PartitionClock>> outcome) {
        scheduler.schedule(() -> pollWithout(resting, replica), replica.isOwn() ? OWN_REST_NANOS : REMOTE_REST_NANOS);
        Set<PartitionId> unanswered =
                new LinkedHashSet<>(Sets.intersection(asked, plan.getOrDefault(replica, Set.of())));
        boolean isChanged = false;
        if (outcome instanceof Outcome.Done<List<PartitionClock>>(List<PartitionClock> clocks)) {
            for (PartitionClock clock : clocks) {
                if (clock.votesLocally() && unanswered.remove(clock.partition())) {
                    Source source = new Source(replica, clock.clock(), askedNanos);
                    Source before = sources.put(clock.partition(), source);
                    isChanged |= !source.isLike(before) || !isFresh(before);
                }
            }
        }
        if (!unanswered.isEmpty()) {
            avoid(replica, unanswered);
        }
        if (isChanged) {
            wakeAll();
        }
    }
}
