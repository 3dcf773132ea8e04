package io.dotkv.replication.local;

import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.layout.Regions;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.HeldPartition;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.IntPredicate;

/** What a storage is told of the other replicas of its partitions. */
final class Holdings {
    private Holdings() {}

    /**
     * While the partition moves, the replicas from before are the donors: every write has to reach W of those.
     *
     * @param members the numbers of all members
     */
    static HeldPartition of(PartitionId partition, int self, ClusterState state, BitSet members) {
        Placement placement = state.layout().placementOf(partition.number());
        IntPredicate isPeer = member -> member != self && members.get(member);
        return new HeldPartition(
                partition,
                placement.version(),
                placement.isJoining(self),
                those(placement.holders(), isPeer),
                donors(
                        placement.current(),
                        member -> member != self && !state.regions().isGivenUp(member)),
                state.regions().isOn()
                        ? Optional.of(regional(placement, state.regions().of(self), state.regions(), isPeer))
                        : Optional.empty());
    }

    /** The local writes that only departed members had are lost, so nobody waits for those members. */
    private static HeldPartition.Regional regional(
            Placement placement, String own, Regions regions, IntPredicate isPeer) {
        SequencedMap<String, int[]> others = regions.groups(placement.holders());
        others.remove(own);
        return new HeldPartition.Regional(
                donors(regions.serving(placement.current(), own), isPeer),
                those(regions.within(placement.holders(), own), isPeer),
                others.values().stream()
                        .map(group -> those(group, isPeer.and(member -> !placement.isJoining(member))))
                        .filter(group -> !group.isEmpty())
                        .toList(),
                placement.phase() == Placement.Phase.JOINING && placement.isLeaving(regions::isGivenUp));
    }

    private static HeldPartition.Donors donors(int[] replicas, IntPredicate isDonor) {
        List<Integer> donors = those(replicas, isDonor);
        return new HeldPartition.Donors(donors, Topology.donors(replicas.length, donors.size()));
    }

    private static List<Integer> those(int[] members, IntPredicate condition) {
        return Arrays.stream(members).filter(condition).boxed().toList();
    }
}
