package io.dotkv.replication.epoch;

import com.google.common.collect.Sets;
import com.google.common.primitives.Ints;
import io.dotkv.cluster.api.layout.Placement;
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

/**
 * The replicas that decide on the batches of one region, for each partition, under one topology. Each region has its
 * own terms, so these are never the replicas of another region, even if those run its commands. Immutable.
 */
public final class Electorates {
    private final Topology topology;
    private final List<HomeGroup> groups;
    private final @Nullable Electorate[] byPartition;

    public Electorates(Topology topology) {
        this.topology = topology;
        this.groups = HomeGroup.allOf(topology).stream()
                .filter(group -> !topology.hasRegions() || inRegion(Ints.toArray(group.members())).length > 0)
                .toList();
        this.byPartition = new Electorate[topology.partitioning().partitions()];
        groups.forEach(group ->
                group.electorates().forEach(each -> byPartition[each.partition().number()] = each));
    }

    public Topology topology() {
        return topology;
    }

    private int[] inRegion(int[] members) {
        return topology.agreement().state().regions().within(members, topology.region());
    }

    /** Whether the region has no replica of a partition. The move that took the last ones has ended all batches. */
    public boolean hasLeft(PartitionId partition) {
        return topology.hasRegions()
                && inRegion(topology.layout().placementOf(partition).holders()).length == 0;
    }

    /** The last replicas of a region answer no reads any more, but still decide on the batches that they hold. */
    private Electorate ofLeaving(PartitionId partition) {
        Placement placement = topology.layout().placementOf(partition);
        List<Integer> members = Ints.asList(inRegion(placement.current()));
        return Electorate.of(partition, placement, members, members.size());
    }

    /** A partition without replicas has an electorate whose quorums are never reached. */
    public Electorate of(PartitionId partition) {
        if (partition.number() >= byPartition.length) {
            return new Electorate(partition, 0, List.of(), new Quorum(0, 1), new Quorum(0, 1));
        }
        Electorate known = byPartition[partition.number()];
        return known != null ? known : ofLeaving(partition);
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
