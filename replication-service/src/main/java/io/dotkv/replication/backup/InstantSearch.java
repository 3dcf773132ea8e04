package io.dotkv.replication.backup;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.BackupOperation;
import io.dotkv.replication.api.BackupOperation.PinnedInstant;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.epoch.Homes;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds an instant for a backup. It learns from the {@link Voters} which events are acknowledged, and waits until each
 * partition has a home with these events. It then has the homes take a {@link CommonPause}, and tries that again until
 * its deadline. One step at a time; answers come on any thread.
 */
final class InstantSearch {
    private static final Consistency LEVEL = Consistency.DEFAULT;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final RequestPorts port;
    private final Homes homes;
    private final LongSupplier ids;

    /** The rest of the time is for the answer. */
    private final long untilNanos;

    private final List<Acknowledged> required = new ArrayList<>();

    /** @param isLocal whether the events are only those that the own region has acknowledged */
    private record Acknowledged(DotSet events, boolean isLocal) {}

    InstantSearch(RequestPorts port, Homes homes, LongSupplier ids, long deadlineNanos) {
        long nowNanos = port.clock().monotonicNanos();
        this.port = port;
        this.homes = homes;
        this.ids = ids;
        this.untilNanos = nowNanos + (deadlineNanos - nowNanos) / 10 * 9;
    }

    private Topology topology() {
        return Objects.requireNonNull(port.topology().get());
    }

    private static List<PartitionId> partitionsOf(Topology topology) {
        return IntStream.range(0, topology.layout().partitions())
                .mapToObj(PartitionId::new)
                .toList();
    }

    CompletionStage<Result<PinnedInstant>> start() {
        Topology topology = topology();
        if (!topology.supports(Feature.PINS)) {
            return Result.done(new PinnedInstant(0, 0, List.of(), "not all nodes are upgraded"));
        } else if (Iterables.any(
                partitionsOf(topology), each -> topology.ranked(each, LEVEL).isEmpty())) {
            return Result.done(new PinnedInstant(0, 0, List.of(), "the region of the node lacks replicas"));
        }
        return ReplicaClocks.ask(topology.all(), Set.of()).thenCompose(clocks -> {
            for (PartitionId partition : partitionsOf(topology)) {
                Voters voters = votersOf(topology, partition, clocks, Consistency.QUORUM);
                boolean isLocal = !voters.areEnough() && topology.hasRegions();
                voters = isLocal ? votersOf(topology, partition, clocks, Consistency.LOCAL_QUORUM) : voters;
                if (!voters.areEnough()) {
                    return unavailable("partition " + partition + " cannot be read: " + voters.whyTooFew());
                }
                required.add(new Acknowledged(voters.union(), isLocal));
            }
            return attempt();
        });
    }

    private static Voters votersOf(Topology topology, PartitionId partition, ReplicaClocks clocks, Consistency level) {
        return Voters.among(
                Lists.transform(topology.readersOf(partition, level), topology::replica),
                replica -> clocks.of(replica, partition),
                level == Consistency.LOCAL_QUORUM,
                topology.placement());
    }

    private CompletionStage<Result<PinnedInstant>> attempt() {
        Topology topology = topology();
        SequencedMap<ReplicaClient, SortedMap<PartitionId, HomeEpoch>> byHome = new LinkedHashMap<>();
        PartitionId homeless = null;
        for (PartitionId partition : partitionsOf(topology)) {
            boolean hasEpochs = topology.hasEpochs(partition, LEVEL);
            ReplicaClient home = hasEpochs
                    ? homes.usable(topology, partition)
                    : Iterables.getFirst(topology.ranked(partition, LEVEL), null);
            if (home == null) {
                homeless = partition;
            } else {
                byHome.computeIfAbsent(home, _ -> new TreeMap<>())
                        .put(partition, hasEpochs ? homes.epochOf(partition) : HomeEpoch.NONE);
            }
        }
        if (homeless != null) {
            return again("partition " + homeless + " has no home");
        }
        return ReplicaClocks.ask(byHome.keySet(), Set.of()).thenCompose(clocks -> {
            for (var each : byHome.entrySet()) {
                for (PartitionId partition : each.getValue().keySet()) {
                    if (!hasRequired(clocks.of(each.getKey(), partition))) {
                        return again("node " + each.getKey().node() + " lacks writes of partition " + partition);
                    }
                }
            }
            return pause(topology, byHome);
        });
    }

    private boolean hasRequired(@Nullable PartitionClock clock) {
        return clock != null
                && clock.clock().containsAll(required.get(clock.partition().number()).events);
    }

    private CompletionStage<Result<PinnedInstant>> pause(
            Topology topology, SequencedMap<ReplicaClient, SortedMap<PartitionId, HomeEpoch>> byHome) {
        long id = ids.getAsLong() | 1;
        CommonPause pause = new CommonPause(port, homes, topology.placement(), id, byHome);
        return pause.start(untilNanos).thenCompose(outcome -> {
            if (!(outcome instanceof Outcome.Done<CommonPause.Taken>(CommonPause.Taken taken))) {
                return again(outcome.trouble());
            }
            SortedMap<PartitionId, BackupOperation.Snapshot> partitions = new TreeMap<>();
            taken.clocks()
                    .forEach((home, clocks) -> clocks.stream()
                            .filter(this::hasRequired)
                            .forEach(clock -> partitions.put(
                                    clock.partition(),
                                    new BackupOperation.Snapshot(
                                            home,
                                            taken.wallMillis(),
                                            clock.clock(),
                                            false,
                                            0,
                                            required.get(clock.partition().number()).isLocal
                                                    ? topology.region()
                                                    : ""))));
            if (partitions.size() < required.size()) {
                pause.release();
                return again("a home has lost writes");
            }
            return Result.done(new PinnedInstant(id, taken.wallMillis(), List.copyOf(partitions.values()), ""));
        });
    }

    private CompletionStage<Result<PinnedInstant>> again(String why) {
        if (port.admission().isClosed() || port.clock().monotonicNanos() + RETRY_NANOS - untilNanos >= 0) {
            return unavailable(why);
        }
        CompletableFuture<Boolean> isDue = new CompletableFuture<>();
        port.timers().run(() -> isDue.complete(true), RETRY_NANOS);
        return isDue.thenCompose(_ -> attempt());
    }

    private static CompletionStage<Result<PinnedInstant>> unavailable(String why) {
        return Result.refused(
                new Failure(Failure.Reason.TOO_FEW_REPLICAS, "The backup has found no instant: " + why + "."));
    }
}
