package io.dotkv.replication.move;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Streams;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.route.GatheredAnswers;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.HomePromise;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Holds the next step of a move back until the epoch of the partition has followed the last step. New replicas must
 * have promised it before they count, or commands would wait for a new epoch. And a home must have handed over before
 * it lets go, or the commands under way would fail. Partitions without commands are not held back.
 *
 * <p>On the scheduler of the replication layer.
 */
final class EpochPacing {
    private static final long CALL_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** If long programs or a cut keep the epoch from following for this time, the move goes on all the same. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(15);

    /**
     * The time for a new home to recover and to run the commands that have waited, which a step would hold up again.
     */
    private static final long REST_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final ReplicationPorts ports;
    private final SortedMap<PartitionId, Long> laggedNanos = new TreeMap<>();
    private final SortedMap<PartitionId, Long> heldSinceNanos = new TreeMap<>();

    /** A partition in one region, which has an epoch of its own. */
    private record Place(PartitionId partition, String region) {}

    EpochPacing(ReplicationPorts ports) {
        this.ports = ports;
    }

    /** Tells {@code taker} on the scheduler which of these partitions may enter their next phase. */
    void filter(List<PartitionId> ready, Topology topology, Consumer<List<PartitionId>> taker) {
        ListMultimap<NodeId, EpochRequest> looks =
                MultimapBuilder.treeKeys().arrayListValues().build();
        for (PartitionId partition : ready) {
            EpochRequest look = new EpochRequest(partition, EpochRequest.Action.LEASE, HomeEpoch.NONE);
            topology.agreement().membersOf(partition).forEach(node -> looks.put(node, look));
        }
        long nowNanos = ports.clock().monotonicNanos();
        GatheredAnswers.<HomeCall.PollAnswer>askWithin(
                CALL_NANOS,
                looks.keySet().stream()
                        .map(topology::replica)
                        .filter(ReplicaClient::responds)
                        .toList(),
                ports.scheduler(),
                (replica, answer) -> ReplicaClient.onEnd(
                        replica.storage()
                                .call(new HomeCall.Poll(
                                        topology.placement(),
                                        List.copyOf(looks.get(replica.node())),
                                        List.of(),
                                        0,
                                        nowNanos + CALL_NANOS)),
                        answer),
                answers -> ports.scheduler().execute(() -> {
                    Set<PartitionId> held = lagging(topology, looks, GatheredAnswers.done(answers));
                    held.forEach(each -> laggedNanos.put(each, nowNanos));
                    laggedNanos.values().removeIf(lastNanos -> nowNanos - lastNanos >= REST_NANOS);
                    held.addAll(laggedNanos.keySet());
                    held.removeIf(
                            each -> nowNanos - heldSinceNanos.computeIfAbsent(each, _ -> nowNanos) > PATIENCE_NANOS);
                    heldSinceNanos.keySet().retainAll(held);
                    taker.accept(
                            ready.stream().filter(each -> !held.contains(each)).toList());
                }));
    }

    private static Set<PartitionId> lagging(
            Topology topology,
            ListMultimap<NodeId, EpochRequest> looks,
            SortedMap<NodeId, HomeCall.PollAnswer> answers) {
        SequencedMap<Place, List<HomePromise>> promises = new LinkedHashMap<>();
        answers.forEach((node, answer) ->
                Streams.forEachPair(looks.get(node).stream(), answer.promises().stream(), (look, promise) -> {
                    if (promise.isPresent()) {
                        promises.computeIfAbsent(
                                        new Place(
                                                look.partition(),
                                                topology.replica(node).region()),
                                        _ -> new ArrayList<>())
                                .add(promise);
                    }
                }));
        Set<PartitionId> lagging = new TreeSet<>();
        promises.forEach((place, its) -> {
            if (lags(its, topology.layout().placementOf(place.partition))) {
                lagging.add(place.partition);
            }
        });
        return lagging;
    }

    private static boolean lags(List<HomePromise> promises, Placement placement) {
        HomeEpoch epoch = promises.getFirst().promised();
        // Nobody renews the lease of a home that has resigned, although commands wait for its successor.
        boolean hasCommands = promises.stream()
                .anyMatch(each -> !each.promised().isNone()
                        && (each.isLeased() || each.resigned().equals(each.promised())));
        return hasCommands
                && !(Placement.contains(placement.readers(), epoch.home())
                        && promises.stream().allMatch(each -> each.promised().equals(epoch)));
    }
}
