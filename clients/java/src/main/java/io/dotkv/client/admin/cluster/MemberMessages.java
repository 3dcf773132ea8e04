package io.dotkv.client.admin.cluster;

import com.google.common.base.Enums;
import io.dotkv.proto.cluster.v1.AddressMismatch;
import io.dotkv.proto.cluster.v1.Addresses;
import io.dotkv.proto.cluster.v1.Departed;
import io.dotkv.proto.cluster.v1.GetClusterResponse;
import io.dotkv.proto.cluster.v1.Member;
import io.dotkv.proto.cluster.v1.Phase;
import io.dotkv.proto.cluster.v1.RemoveMemberResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/** Decodes the members of a cluster. */
final class MemberMessages {
    private MemberMessages() {}

    static ClusterInfo decode(GetClusterResponse cluster) {
        boolean isFormed = cluster.getPhase() == Phase.FORMED;
        return new ClusterInfo(
                cluster.getClusterId(),
                cluster.getAnsweredBy(),
                cluster.getMembersList().stream().map(MemberMessages::decode).toList(),
                cluster.getExpect(),
                isFormed ? Optional.of(partitions(cluster)) : Optional.empty(),
                cluster.getDepartedList().stream().map(MemberMessages::decode).toList(),
                cluster.getMismatchesList().stream().map(MemberMessages::decode).toList());
    }

    private static ClusterInfo.Partitions partitions(GetClusterResponse cluster) {
        return new ClusterInfo.Partitions(
                cluster.getPartitions(),
                cluster.getReplicas(),
                cluster.getWantedReplicas(),
                cluster.getLayoutVersion(),
                cluster.getPartitionsWhole(),
                cluster.getPartitionsDegraded(),
                cluster.getPartitionsWithoutQuorum(),
                cluster.getPartitionsJoining(),
                cluster.getPartitionsLeaving());
    }

    private static MemberInfo decode(Member member) {
        Addresses at = member.getAddresses();
        return new MemberInfo(
                member.getNode(),
                member.hasNumber() ? OptionalInt.of(member.getNumber()) : OptionalInt.empty(),
                Enums.getIfPresent(MemberInfo.Health.class, member.getHealth().name())
                        .or(MemberInfo.Health.UNKNOWN),
                new MemberInfo.Addresses(at.getStorage(), at.getGossip(), at.getCluster(), at.getReplication()),
                member.getIncarnation(),
                member.getPartitions(),
                Duration.ofMillis(member.getSinceMillis()),
                member.getNoticedBy(),
                member.getReason(),
                member.getZone(),
                member.hasCapacity() ? OptionalInt.of(member.getCapacity()) : OptionalInt.empty(),
                member.getLeaving());
    }

    private static DepartedNode decode(Departed gone) {
        return new DepartedNode(
                gone.getNode(),
                gone.getNumber(),
                Enums.getIfPresent(DepartedNode.How.class, gone.getHow().name()).or(DepartedNode.How.UNKNOWN),
                gone.getPartitions());
    }

    static DepartedNode decode(RemoveMemberResponse removed) {
        return new DepartedNode(
                removed.getNode(), removed.getNumber(), DepartedNode.How.REMOVED, removed.getPartitions());
    }

    static ClusterInfo.Mismatch decode(AddressMismatch mismatch) {
        return new ClusterInfo.Mismatch(
                mismatch.getAddress(), mismatch.getNode(), mismatch.getFoundNode(), mismatch.getFoundClusterId());
    }
}
