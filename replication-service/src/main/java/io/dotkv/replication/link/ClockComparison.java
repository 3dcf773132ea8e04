package io.dotkv.replication.link;

import com.google.common.collect.SetMultimap;
import com.google.common.collect.TreeMultimap;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.layout.Regions;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.PartitionClock;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The events that the replicas of one region had at one time, and whether another region has them. Immutable.
 *
 * <p>The events of all actors count, also those of a third region. So the result can be late, but never early.
 */
final class ClockComparison {

    private final Topology topology;
    private final Regions regions;
    private final DotSet[] events;

    /** @param lacking the nodes that have told a clock without some of the events */
    record Verdict(boolean isConfirmed, SortedSet<NodeId> lacking) {}

    private ClockComparison(Topology topology) {
        this.topology = topology;
        this.regions = topology.agreement().state().regions();
        this.events = new DotSet[topology.layout().partitions()];
        Arrays.fill(events, DotSet.EMPTY);
    }

    /** The nodes whose replicas serve the local requests of a region. */
    static List<ReplicaClient> replicasOf(Topology topology, String region) {
        return IntStream.range(0, topology.layout().partitions())
                .boxed()
                .flatMap(number -> setsOf(topology, number, region).stream())
                .flatMap(List::stream)
                .distinct()
                .map(topology::replica)
                .toList();
    }

    /** The replicas that answer the local reads, and while the partition moves also its other set. */
    private static List<List<NodeId>> setsOf(Topology topology, int partition, String region) {
        Regions regions = topology.agreement().state().regions();
        Placement placement = topology.layout().placementOf(new PartitionId(partition));
        return Stream.of(placement.current(), placement.next())
                .limit(placement.isMoving() ? 2 : 1)
                .map(set -> topology.layout().named(regions.serving(set, region)))
                .toList();
    }

    /** Empty unless so many voting replicas of each partition have told that one is in every majority of the region. */
    static Optional<ClockComparison> of(Topology topology, String region, Map<NodeId, List<PartitionClock>> told) {
        ClockComparison sample = new ClockComparison(topology);
        int[] voters = new int[sample.events.length];
        told.forEach((node, clocks) -> clocks.stream().filter(sample::isKnown).forEach(clock -> {
            int number = clock.partition().number();
            sample.events[number] = sample.events[number].union(clock.clock());
            voters[number] += clock.voting() && sample.servingOf(number, region).contains(node) ? 1 : 0;
        }));
        return IntStream.range(0, voters.length)
                        .allMatch(number -> 2 * voters[number]
                                >= sample.servingOf(number, region).size())
                ? Optional.of(sample)
                : Optional.empty();
    }

    /** Compares the events with the clocks that the nodes of another region have told. */
    Verdict with(String region, Map<NodeId, List<PartitionClock>> told) {
        SetMultimap<Integer, NodeId> having = TreeMultimap.create();
        SortedSet<NodeId> lacking = new TreeSet<>();
        told.forEach((node, clocks) -> clocks.stream().filter(this::isKnown).forEach(clock -> {
            int number = clock.partition().number();
            // Under a newer placement, other replicas may count.
            if (clock.placement() > placement()
                    || setsOf(topology, number, region).stream().noneMatch(set -> set.contains(node))) {
                return;
            }
            if (events[number].minus(clock.clock()).isEmpty()) {
                having.put(number, node);
            } else {
                lacking.add(node);
            }
        }));
        return new Verdict(
                IntStream.range(0, events.length)
                        .allMatch(number -> setsOf(topology, number, region).stream()
                                .allMatch(set -> isMajorityOf(set, having.get(number)))),
                lacking);
    }

    private static boolean isMajorityOf(List<NodeId> set, Set<NodeId> nodes) {
        return 2 * set.stream().filter(nodes::contains).count() > set.size();
    }

    /** The version of the layout that says whose clocks count. */
    long placement() {
        return topology.placement();
    }

    private boolean isKnown(PartitionClock clock) {
        return clock.partition().number() < events.length;
    }

    private List<NodeId> servingOf(int partition, String region) {
        int[] readers =
                topology.layout().placementOf(new PartitionId(partition)).readers();
        return topology.layout().named(regions.serving(readers, region));
    }
}
