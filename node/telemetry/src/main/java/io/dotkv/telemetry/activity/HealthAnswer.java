package io.dotkv.telemetry.activity;

import io.dotkv.client.admin.cluster.HealthFacts;
import io.dotkv.client.admin.cluster.HealthVerdict;
import io.dotkv.client.admin.cluster.PartitionLayout;
import io.dotkv.client.admin.cluster.RegionInfo;
import io.dotkv.client.admin.cluster.ReplicaVotes;
import io.dotkv.client.admin.cluster.ReplicasByRegion;
import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.proto.node.v1.GetHealthResponse;
import io.dotkv.proto.node.v1.MemberVotes;
import io.dotkv.proto.node.v1.Standing;
import io.dotkv.replication.api.RegionLag;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Hands the findings of a survey to {@link HealthVerdict}, and makes a message of its result. Pure. */
final class HealthAnswer {
    private HealthAnswer() {}

    /** @param found of each node of the agreement */
    static GetHealthResponse of(ClusterView view, List<MemberVotes> found, List<RegionLag> links) {
        String self = view.self().name();
        Agreement agreed = view.agreement().orElse(null);
        if (agreed == null) {
            return encode(HealthVerdict.forming(self, view.members().size(), view.expect()))
                    .build();
        }
        List<MemberVotes> members = found.stream()
                .map(member -> member.toBuilder()
                        .setRegion(agreed.regionOf(new NodeId(member.getNode())))
                        .build())
                .toList();
        return encode(HealthVerdict.of(facts(self, agreed, members, links)))
                .addAllMembers(members)
                .build();
    }

    private static HealthFacts facts(String self, Agreement agreed, List<MemberVotes> members, List<RegionLag> links) {
        SortedMap<String, String> regionOf = new TreeMap<>();
        members.forEach(member -> regionOf.put(member.getNode(), member.getRegion()));
        Map<String, Integer> replicas = new LinkedHashMap<>();
        agreed.state().regions().replicas().counts().forEach(count -> replicas.put(count.region(), count.replicas()));
        RegionInfo regions = new RegionInfo(self, new ReplicasByRegion(replicas), regionOf);
        return new HealthFacts(
                regions,
                IntStream.range(0, agreed.layout().partitions())
                        .mapToObj(number -> partition(agreed.layout(), number))
                        .toList(),
                agreed.state().layout().replicas(),
                members.stream()
                        .filter(MemberVotes::getUp)
                        .map(MemberVotes::getNode)
                        .collect(Collectors.toSet()),
                members.stream()
                        .filter(MemberVotes::hasPartitions)
                        .collect(Collectors.toMap(MemberVotes::getNode, HealthAnswer::votes, (one, _) -> one)),
                agreed.nodes().stream()
                        .filter(node -> agreed.numberOf(node).isEmpty())
                        .map(NodeId::name)
                        .collect(Collectors.toSet()),
                links.stream()
                        .filter(link -> !link.isUp() && link.from().equals(regions.regionOf(self)))
                        .map(RegionLag::to)
                        .collect(Collectors.toSet()));
    }

    private static PartitionLayout.Partition partition(Layout layout, int number) {
        Placement placement = layout.placementOf(new PartitionId(number));
        return new PartitionLayout.Partition(
                number,
                names(layout, placement.readers()),
                placement.isMoving() ? names(layout, placement.current()) : List.of(),
                placement.isMoving() ? names(layout, placement.next()) : List.of(),
                switch (placement.phase()) {
                    case STABLE -> PartitionLayout.Phase.STABLE;
                    case JOINING -> PartitionLayout.Phase.JOINING;
                    case LEAVING -> PartitionLayout.Phase.LEAVING;
                    case RETURNING -> PartitionLayout.Phase.RETURNING;
                });
    }

    private static List<String> names(Layout layout, int[] members) {
        return layout.named(members).stream().map(NodeId::name).toList();
    }

    private static ReplicaVotes votes(MemberVotes member) {
        return new ReplicaVotes(
                member.getPartitions(),
                member.getPartitionsNotVoting(),
                Set.copyOf(member.getWithoutVoteList()),
                Set.copyOf(member.getWithoutLocalVoteList()),
                member.getHasUnreadableFiles());
    }

    private static GetHealthResponse.Builder encode(HealthVerdict verdict) {
        GetHealthResponse.Builder response = GetHealthResponse.newBuilder()
                .setAnsweredBy(verdict.node())
                .setStanding(
                        switch (verdict.standing()) {
                            case FORMING -> Standing.STANDING_FORMING;
                            case UNAVAILABLE -> Standing.STANDING_UNAVAILABLE;
                            case DEGRADED -> Standing.STANDING_DEGRADED;
                            case WHOLE -> Standing.STANDING_WHOLE;
                        })
                .setVerdict(verdict.text())
                .setWarning(verdict.warning().orElse(""));
        verdict.availability()
                .ifPresent(all -> response.setPartitions(all.partitions())
                        .setPartitionsWhole(all.whole())
                        .setPartitionsWithoutQuorum(verdict.withoutQuorum())
                        .setPartitionsWithoutLocalQuorum(verdict.withoutLocalQuorum())
                        .setPartitionsWithOneCopy(all.singleCopies().partitions()));
        verdict.regional()
                .ifPresent(here -> response.setRegion(here.region()).addAllUnreachedRegions(here.unreached()));
        return response;
    }
}
