package io.dotkv.replication.feed;

import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import com.google.common.collect.TreeMultiset;
import io.dotkv.cluster.api.layout.Regions;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.feed.FeedPosition;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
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
 * <p>A new clock becomes the source after a {@link ChangeSearch}, and wakes only the watches that it concerns.
 *
 * <p>On the scheduler of the watches.
 */
final class ClockPoller {
    private static final long OWN_REST_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long REMOTE_REST_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** New watches end the rest of the own storage after this time. */
    private static final long OPENING_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long AVOID_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final RequestPorts port;
    private final Scheduler scheduler;
    private final Consumer<ReplicaClient> onLacksFar;
    private final WatchMemory memory;
    private final OpenWatches watches = new OpenWatches();
    private final Multiset<PartitionId> wanted = TreeMultiset.create();
    private final Map<PartitionId, Source> sources = new LinkedHashMap<>();
    private final Map<Avoided, Long> avoidedUntil = new LinkedHashMap<>();
    private final Map<ReplicaClient, Set<PartitionId>> plan = new LinkedHashMap<>();
    private final Set<ReplicaClient> asking = new LinkedHashSet<>();
    private final Map<ReplicaClient, Scheduler.Cancellable> resting = new LinkedHashMap<>();

    /** Those that have signalled no change since they were asked. */
    private final Set<ReplicaClient> unchanged = new LinkedHashSet<>();

    private Map<PartitionId, Source> earlier = Map.of();
    private long wantedNanos;
    private boolean isTicking;
    private boolean isOpening;

    /**
     * The replica that serves a partition, and its clock a moment after it was asked.
     *
     * @param ofStates the position of the synced watches of states
     * @param ofEvents the same for events
     * @param hasMajority whether a majority could be reached at the last look. The time of the positions stands still
     *     without one
     */
    record Source(
            ReplicaClient replica, long askedNanos, FeedPosition ofStates, FeedPosition ofEvents, boolean hasMajority) {
        Source(ReplicaClient replica, DotSet clock, long askedNanos) {
            this(
                    replica,
                    askedNanos,
                    FeedPosition.after(clock, 0),
                    FeedPosition.after(clock.base(), 0).passing(clock),
                    false);
        }

        DotSet clock() {
            return ofStates.seen();
        }

        FeedPosition position(boolean isStates) {
            return isStates ? ofStates : ofEvents;
        }

        Source currentAt(long wallMillis, boolean withMajority) {
            return new Source(
                    replica, askedNanos, ofStates.currentAt(wallMillis), ofEvents.currentAt(wallMillis), withMajority);
        }

        /** Whether it differs from an earlier source at most by further events, which the log can name. */
        boolean continues(Source before) {
            return replica.equals(before.replica)
                    && clock().containsAll(before.clock())
                    && before.clock().containsAll(clock().wholeBoots());
        }

        boolean isLike(@Nullable Source other) {
            return other != null && replica.equals(other.replica) && clock().equals(other.clock());
        }

        /** Whether the clock has all that the replica had at that time. */
        boolean isAfter(long nanos) {
            return askedNanos - nanos > 0;
        }
    }

    private record Avoided(PartitionId partition, NodeId node) {}

    /** @param onLacksFar is told which replica lacks events of other regions, and none of its own */
    ClockPoller(RequestPorts port, Scheduler scheduler, WatchMemory memory, Consumer<ReplicaClient> onLacksFar) {
        this.memory = memory;
        this.onLacksFar = onLacksFar;
        this.port = port;
        this.scheduler = scheduler;
    }

    @Nullable
    Source source(PartitionId partition) {
        return sources.get(partition);
    }

    OpenWatches watches() {
        return watches;
    }

    /** Wakes a watch whenever sources have changes for it, and twice a second. */
    void want(Feed feed, Collection<PartitionId> partitions) {
        watches.add(feed);
        wanted.addAll(partitions);
        wantedNanos = port.clock().monotonicNanos();
        feed.progress().begin(wantedNanos);
        if (!isTicking) {
            tick();
        } else if (!isOpening) {
            isOpening = true;
            scheduler.schedule(this::pollForNewWatches, OPENING_NANOS);
        }
    }

    private void pollForNewWatches() {
        isOpening = false;
        plan();
        plan.keySet().stream().filter(ReplicaClient::isOwn).forEach(this::endRest);
    }

    void release(Feed feed, Collection<PartitionId> partitions) {
        watches.remove(feed);
        int before = wanted.elementSet().size();
        partitions.forEach(wanted::remove);
        if (wanted.elementSet().size() < before) {
            plan();
        }
    }

    /** A replica could not serve these partitions. */
    void avoid(ReplicaClient replica, Set<PartitionId> partitions) {
        for (PartitionId partition : partitions) {
            avoidedUntil.put(
                    new Avoided(partition, replica.node()), port.clock().monotonicNanos() + AVOID_NANOS);
            dropSource(partition);
        }
        plan.keySet().forEach(this::poll);
    }

    private void dropSource(PartitionId partition) {
        if (sources.containsKey(partition)) {
            watches.unsync(partition, watches.all());
            sources.remove(partition);
        }
    }

    private void tick() {
        isTicking = !watches.all().isEmpty();
        if (isTicking) {
            scheduler.schedule(this::tick, TICK_NANOS);
        }
        plan();
        closeGaps();
        sources.replaceAll((partition, source) -> dated(partition, source, source));
        watches.wakeAll();
        memory.shed(watches.all());
    }

    /**
     * A replica that is cut off does not know how far the history goes, so its time stays that of the source before.
     */
    private Source dated(PartitionId partition, Source source, @Nullable Source before) {
        if (Objects.requireNonNull(port.topology().get()).hasEnough(partition, Consistency.DEFAULT, false)) {
            return source.currentAt(port.clock().wallMillis(), true);
        }
        return before != null && source.continues(before)
                ? source.currentAt(before.ofStates.currentMillis(), false)
                : source;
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
            if (now != null && !now.clock().base().containsAll(before.clock())) {
                (areFar(before.clock().minus(now.clock().base()), now.replica) ? behindFar : behind).add(now.replica);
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
        sources.entrySet().stream()
                .filter(each ->
                        !plan.getOrDefault(each.getValue().replica, Set.of()).contains(each.getKey()))
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::dropSource);
        plan.keySet().forEach(this::poll);
    }

    private void poll(ReplicaClient replica) {
        Set<PartitionId> partitions = plan.get(replica);
        if (partitions == null
                || (unchanged.contains(replica) && partitions.stream().allMatch(each -> isFresh(sources.get(each))))
                || resting.containsKey(replica)
                || !asking.add(replica)) {
            return;
        }
        // In this order: a change that the clocks do not show comes after the wish for a signal.
        if (unchanged.add(replica)) {
            var _ = replica.storage().nextChange().thenRun(() -> scheduler.execute(() -> signalled(replica)));
        }
        long askedNanos = port.clock().monotonicNanos();
        ReplicaClient.onEnd(
                replica.storage().call(new Requests.Clocks(partitions)),
                outcome -> scheduler.execute(() -> polled(replica, partitions, askedNanos, outcome)));
    }

    private void signalled(ReplicaClient replica) {
        unchanged.remove(replica);
        poll(replica);
    }

    private void endRest(ReplicaClient replica) {
        Scheduler.Cancellable rest = resting.remove(replica);
        if (rest != null) {
            rest.cancel();
        }
        poll(replica);
    }

    /** A new watch waits for a clock from after its start. */
    private boolean isFresh(@Nullable Source source) {
        return source != null && source.isAfter(wantedNanos);
    }

    private void polled(
            ReplicaClient replica, Set<PartitionId> asked, long askedNanos, Outcome<List<PartitionClock>> outcome) {
        Map<PartitionId, Source> polled = new LinkedHashMap<>();
        Map<PartitionId, ChangeSearch.Step> steps = new LinkedHashMap<>();
        if (outcome instanceof Outcome.Done<List<PartitionClock>>(List<PartitionClock> clocks)) {
            clocks.stream()
                    .filter(PartitionClock::votesLocally)
                    .forEach(each -> polled.put(each.partition(), new Source(replica, each.clock(), askedNanos)));
        }
        polled.forEach((partition, source) -> {
            Source before = sources.get(partition);
            if (before != null && !source.isLike(before) && source.continues(before)) {
                steps.put(partition, new ChangeSearch.Step(before, source));
            }
        });
        List<ChangeSearch> searches = watches.search(steps, scheduler);
        var _ = CompletableFuture.allOf(
                        searches.stream().map(ChangeSearch::ended).toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> scheduler.execute(() -> searched(replica, asked, polled, searches)));
    }

    private void searched(
            ReplicaClient replica,
            Set<PartitionId> asked,
            Map<PartitionId, Source> polled,
            List<ChangeSearch> searches) {
        asking.remove(replica);
        resting.put(
                replica,
                scheduler.schedule(() -> endRest(replica), replica.isOwn() ? OWN_REST_NANOS : REMOTE_REST_NANOS));
        Set<PartitionId> unanswered = new LinkedHashSet<>();
        for (PartitionId partition : Sets.intersection(asked, plan.getOrDefault(replica, Set.of()))) {
            Source source = polled.get(partition);
            if (source == null) {
                unanswered.add(partition);
            } else {
                replaceSource(partition, source, searches);
            }
        }
        if (!unanswered.isEmpty()) {
            avoid(replica, unanswered);
        }
        watches.wakeDue();
    }

    /** A replica is asked once at a time, so a source that it continues is the one from which the searches began. */
    private void replaceSource(PartitionId partition, Source source, List<ChangeSearch> searches) {
        Source before = sources.get(partition);
        if (source.isLike(before)) {
            if (isFresh(before)) {
                return;
            }
        } else if (before != null && source.continues(before)) {
            searches.forEach(search -> watches.unsync(partition, search.concerned(partition)));
        } else {
            watches.unsync(partition, watches.all());
        }
        sources.put(partition, dated(partition, source, before));
    }
}
