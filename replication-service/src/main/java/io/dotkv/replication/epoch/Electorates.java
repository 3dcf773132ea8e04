package io.dotkv.replication.epoch;

import com.google.common.collect.Sets;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.route.Quorum;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The {@link Electorate} of each partition that has replicas in the region, under one topology. Immutable. */
public final class Electorates {
    private final Topology topology;
    private final List<HomeGroup> groups;
    private final @Nullable Electorate[] byPartition;

    public Electorates(Topology topology) {
        this.topology = topology;
        this.groups = HomeGroup.allOf(topology);
        this.byPartition = new Electorate[topology.partitioning().partitions()];
        groups.forEach(group ->
                group.electorates().forEach(each -> byPartition[each.partition().number()] = each));
    }

    public Topology topology() {
        return topology;
    }

    /** A partition without replicas has an electorate whose quorums are never reached. */
    public Electorate of(PartitionId partition) {
        Electorate known = partition.number() < byPartition.length ? byPartition[partition.number()] : null;
        return known != null ? known : new Electorate(partition, 0, List.of(), new Quorum(0, 1), new Quorum(0, 1));
    }

    public boolean responds(int member) {
        ReplicaClient replica = topology.numbered(member);
        return replica != null && replica.responds();
    }

    /** Tries once to bring a home all events of a majority, and gives the partitions in which it has them. */
    public CompletionStage<Set<PartitionId>> catchUp(int home, Set<PartitionId> partitions, Scheduler scheduler) {
        CompletionStage<Set<PartitionId>> all = CompletableFuture.completedFuture(Set.of());
        for (HomeGroup group : groups) {
            SortedMap<PartitionId, Quorum> donors = new TreeMap<>();
            group.electorates().stream()
                    .filter(each -> partitions.contains(each.partition()))
                    .forEach(each -> donors.put(each.partition(), each.majority()));
            if (!donors.isEmpty() && group.members().contains(home)) {
                all = all.thenCombine(
                        new HomeCatchUp(group, scheduler, group.members().indexOf(home), donors).run(_ -> {}),
                        Sets::union);
            }
        }
        return all;
    }
}
