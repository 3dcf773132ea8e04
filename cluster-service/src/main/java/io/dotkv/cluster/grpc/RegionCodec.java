package io.dotkv.cluster.grpc;

import io.dotkv.cluster.admin.GiveUpPlan;
import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.cluster.api.layout.Regions;
import io.dotkv.cluster.api.state.AcceptorId;
import io.dotkv.cluster.api.state.RegionChange;
import io.dotkv.kernel.NodeId;
import io.dotkv.proto.cluster.v1.GiveUpRegionResponse;
import io.dotkv.proto.cluster.v1.ProposeRequest;
import java.util.List;

/**
 * Regions and their changes, between messages and the core. Decoding refuses with an {@link IllegalArgumentException}.
 */
final class RegionCodec {
    private RegionCodec() {}

    static List<io.dotkv.proto.cluster.v1.RegionReplicas> encode(RegionReplicas replicas) {
        return replicas.counts().stream()
                .map(count -> io.dotkv.proto.cluster.v1.RegionReplicas.newBuilder()
                        .setRegion(count.region())
                        .setReplicas(count.replicas())
                        .build())
                .toList();
    }

    static RegionReplicas decode(List<io.dotkv.proto.cluster.v1.RegionReplicas> counts) {
        return new RegionReplicas(counts.stream().map(RegionCodec::decode).toList());
    }

    /** A count that was forgotten must not drain its region. */
    private static RegionReplicas.Count decode(io.dotkv.proto.cluster.v1.RegionReplicas count) {
        if (!count.hasReplicas()) {
            throw new IllegalArgumentException("the number of replicas of a region is missing");
        }
        return new RegionReplicas.Count(count.getRegion(), count.getReplicas());
    }

    /** The name of a region, or the empty text for none. */
    static String optionalName(String region) {
        if (!region.isEmpty()) {
            Regions.checkName(region);
        }
        return region;
    }

    static void encode(RegionChange change, ProposeRequest.Builder request) {
        switch (change) {
            case RegionChange.SetRegion set ->
                request.getSetRegionBuilder()
                        .setNode(RegisterCodec.encode(new AcceptorId(set.node(), set.instance())))
                        .setRegion(set.region());
            case RegionChange.GiveUp(String region) -> request.setGiveUpRegion(region);
            case RegionChange.SetCounts set ->
                request.getSetRegionCountsBuilder()
                        .addAllBefore(encode(set.before()))
                        .addAllChange(encode(set.change()));
        }
    }

    static GiveUpRegionResponse encode(GiveUpPlan plan) {
        return GiveUpRegionResponse.newBuilder()
                .addAllNodes(plan.nodes().stream().map(NodeId::name).toList())
                .setGivenUp(plan.isGivenUp())
                .setWithoutMajority(plan.isWithoutMajority())
                .setPartitions(plan.partitions())
                .setPartitionsAtRisk(plan.partitionsAtRisk())
                .addAllDownNodes(plan.down().stream().map(NodeId::name).toList())
                .build();
    }

    static RegionChange decode(ProposeRequest.SetRegion set) {
        AcceptorId member = RegisterCodec.decode(set.getNode());
        return new RegionChange.SetRegion(member.node(), member.instance(), set.getRegion());
    }

    static RegionChange decode(ProposeRequest.SetRegionCounts set) {
        return new RegionChange.SetCounts(decode(set.getBeforeList()), decode(set.getChangeList()));
    }
}
