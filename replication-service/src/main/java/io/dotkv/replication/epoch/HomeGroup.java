package io.dotkv.replication.epoch;

import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.route.Quorum;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * The partitions that prefer the same replicas in the same order. They share their polls, and change their home
 * together. If all partitions have the same replicas, they are one group.
 *
 * @param replicas the storages of the {@link Electorate#members}
 */
record HomeGroup(Topology topology, List<ReplicaClient> replicas, List<Electorate> electorates) {

    static List<HomeGroup> allOf(Topology topology) {
        SequencedMap<List<ReplicaClient>, List<PartitionId>> byOrder = new LinkedHashMap<>();
        for (int number = 0; number < topology.partitioning().partitions(); number++) {
            PartitionId partition = new PartitionId(number);
            byOrder.computeIfAbsent(topology.ranked(partition, Consistency.DEFAULT), _ -> new ArrayList<>())
                    .add(partition);
        }
        List<HomeGroup> groups = new ArrayList<>();
        byOrder.forEach((order, partitions) -> {
            if (!order.isEmpty()) {
                groups.add(of(topology, order, partitions));
            }
        });
        return groups;
    }

    private static HomeGroup of(Topology topology, List<ReplicaClient> order, List<PartitionId> partitions) {
        Layout layout = topology.layout();
        Stream<ReplicaClient> holders = partitions.stream()
                .flatMap(partition -> layout.holdersOf(partition).stream())
                .map(topology::replica)
                .filter(holder -> holder.region().equals(order.getFirst().region()));
        List<ReplicaClient> replicas = Stream.concat(order.stream(), holders)
                .distinct()
                .limit(Long.SIZE - 1)
                .toList();
        List<Integer> members = replicas.stream()
                .map(replica -> layout.numberOf(replica.node()))
                .toList();
        List<Electorate> electorates = partitions.stream()
                .map(partition -> Electorate.of(partition, layout.placementOf(partition), members, order.size()))
                .toList();
        return new HomeGroup(topology, replicas, electorates);
    }

    List<Integer> members() {
        return electorates.getFirst().members();
    }

    Quorum majority() {
        return electorates.getFirst().majority();
    }

    long responding() {
        return which(replica -> replicas.get(replica).responds());
    }

    long silent() {
        return which(replica -> replicas.get(replica).isSilent());
    }

    /** The set of the replicas for whose index the condition holds. */
    long which(IntPredicate condition) {
        return electorates.getFirst().indexes(condition);
    }
}
