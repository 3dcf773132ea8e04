package io.dotkv.cluster.grpc;

import io.dotkv.cluster.admin.ClusterAdmin;
import io.dotkv.cluster.admin.PlannedMoves;
import io.dotkv.cluster.api.AwaitedMember;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.cluster.api.state.DepartedMember;
import io.dotkv.cluster.api.state.MemberRole;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.PartitionRules;
import io.dotkv.proto.cluster.v1.AwaitedReason;
import io.dotkv.proto.cluster.v1.ControlMovesResponse;
import io.dotkv.proto.cluster.v1.GetLayoutResponse;
import io.dotkv.proto.cluster.v1.MemberSettings;
import io.dotkv.proto.cluster.v1.MovePhase;
import io.dotkv.proto.cluster.v1.PartitionReplicas;
import io.dotkv.proto.cluster.v1.PlanLayoutRequest;
import io.dotkv.proto.cluster.v1.PlanLayoutResponse;
import io.dotkv.proto.cluster.v1.RebalanceResponse;
import io.dotkv.proto.cluster.v1.SetReplicasResponse;
import java.util.List;
import java.util.function.UnaryOperator;

/** Converts layouts, and moves of partitions, to messages for operators. */
final class LayoutCodec {
    private LayoutCodec() {}

    static GetLayoutResponse encode(ClusterView view, PlacementTimes times, long wallMillis) {
        Layout layout = ClusterAdmin.agreementOf(view).layout();
        GetLayoutResponse.Builder response = GetLayoutResponse.newBuilder()
                .setVersion(layout.version())
                .setMoves(LayoutChangeCodec.encode(
                        ClusterAdmin.agreementOf(view).state().moves()));
        for (int number = 0; number < layout.partitions(); number++) {
            response.addPartitions(encode(layout, new PartitionId(number)));
        }
        if (!layout.rules().equals(PartitionRules.BY_KEY)) {
            for (int database = 0; database < DatabaseKeys.COUNT; database++) {
                response.addPartitionBy(layout.rules().of(database).toString());
            }
        }
        AwaitedMember.of(view, version -> times.of(version, wallMillis))
                .forEach(awaited -> response.addAwaited(encode(awaited, wallMillis)));
        return response.build();
    }

    private static PartitionReplicas.Builder encode(Layout layout, PartitionId partition) {
        Placement placement = layout.placementOf(partition);
        PartitionReplicas.Builder replicas = PartitionReplicas.newBuilder()
                .setPartition(partition.number())
                .addAllNodes(names(layout.readersOf(partition)))
                .setPhase(
                        switch (placement.phase()) {
                            case STABLE -> MovePhase.STABLE;
                            case JOINING -> MovePhase.JOINING;
                            case LEAVING -> MovePhase.LEAVING;
                            case RETURNING -> MovePhase.RETURNING;
                        });
        if (placement.isMoving()) {
            replicas.addAllPrevious(names(layout.named(placement.current())))
                    .addAllNext(names(layout.named(placement.next())));
        }
        return replicas;
    }

    private static List<String> names(List<NodeId> nodes) {
        return nodes.stream().map(NodeId::name).toList();
    }

    /** The moves that a request asks for. */
    static PlannedMoves plan(PlanLayoutRequest request, ClusterView view) {
        return switch (request.getChangeCase()) {
            case LEAVE -> PlannedMoves.without(view, WireText.node(request.getLeave()), DepartedMember.How.LEFT);
            case REMOVE -> PlannedMoves.without(view, WireText.node(request.getRemove()), DepartedMember.How.REMOVED);
            case REPLICAS -> PlannedMoves.withReplicas(view, replicas(request.getReplicas()));
            case REGIONS ->
                PlannedMoves.withReplicas(
                        view, RegionCodec.decode(request.getRegions().getRegionsList()));
            case JOIN ->
                PlannedMoves.withJoined(
                        view,
                        WireText.node(request.getJoin().getNode()),
                        decode(request.getJoin()).apply(MemberRole.USUAL),
                        RegionCodec.optionalName(request.getJoin().getRegion()));
            case UPDATE ->
                PlannedMoves.withRole(
                        view, WireText.node(request.getUpdate().getNode()), decode(withoutRegion(request.getUpdate())));
            case REPLACE ->
                PlannedMoves.withReplaced(
                        view,
                        WireText.node(request.getReplace().getNode()),
                        WireText.node(request.getReplace().getBy()));
            case REMOVE_ZONE -> PlannedMoves.withoutZone(view, zone(request.getRemoveZone()));
            case CHANGE_NOT_SET -> PlannedMoves.of(view);
        };
    }

    /** The settings of a member that exists. */
    static MemberSettings withoutRegion(MemberSettings settings) {
        if (!settings.getRegion().isEmpty()) {
            throw new IllegalArgumentException("a member gets its region from its option --region");
        }
        return settings;
    }

    /** What the settings change of a role. */
    static UnaryOperator<MemberRole> decode(MemberSettings settings) {
        MemberRole given = new MemberRole(settings.getZone(), settings.getCapacity(), false);
        return role -> new MemberRole(
                settings.hasZone() ? given.zone() : role.zone(),
                settings.hasCapacity() ? given.capacity() : role.capacity(),
                role.leaving());
    }

    /** The name of a zone. A request that names none must not mean all members without a zone. */
    static String zone(String name) {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the name of the zone is missing");
        }
        return new MemberRole(name, 1, false).zone();
    }

    /** A number of replicas that a partition can have. */
    static int replicas(int number) {
        if (number < 1 || number > RegionReplicas.MOST_IN_ONE) {
            throw new IllegalArgumentException("a partition has 1 to " + RegionReplicas.MOST_IN_ONE + " replicas, not "
                    + Integer.toUnsignedString(number));
        }
        return number;
    }

    static PlanLayoutResponse encode(PlannedMoves plan, ClusterView view) {
        PlanLayoutResponse.Builder response = PlanLayoutResponse.newBuilder()
                .setVersion(plan.layout().version())
                .setReplicas(plan.replicas())
                .setWantedReplicas(plan.wanted())
                .setPlan(plan.id())
                .setSettings(LayoutChangeCodec.encode(
                        ClusterAdmin.agreementOf(view).state().moves()))
                .setSafe(plan.objection().isEmpty())
                .setReason(plan.objection().orElse(""));
        plan.targets().forEach((partition, target) -> {
            List<String> previous = names(
                    plan.layout().named(plan.layout().placementOf(partition).next()));
            int[] next = target.stream().mapToInt(Integer::intValue).toArray();
            response.addMoves(encode(plan.layout(), partition)
                    .setPhase(MovePhase.STABLE)
                    .clearPrevious()
                    .clearNext()
                    .addAllPrevious(previous)
                    .addAllNext(names(plan.layout().named(next))));
        });
        return response.build();
    }

    static RebalanceResponse encodeStarted(PlannedMoves moves) {
        return RebalanceResponse.newBuilder()
                .setPartitions(moves.targets().size())
                .build();
    }

    static SetReplicasResponse encodeAgreed(PlannedMoves moves) {
        return SetReplicasResponse.newBuilder()
                .setPartitions(moves.targets().size())
                .build();
    }

    static ControlMovesResponse encode(ClusterAdmin.ControlledMoves controlled) {
        return ControlMovesResponse.newBuilder()
                .setMoves(LayoutChangeCodec.encode(controlled.settings()))
                .setAborted(controlled.aborted())
                .setMoving(controlled.moving())
                .build();
    }

    private static io.dotkv.proto.cluster.v1.AwaitedMember encode(AwaitedMember awaited, long wallMillis) {
        return io.dotkv.proto.cluster.v1.AwaitedMember.newBuilder()
                .setNode(awaited.node().name())
                .setReason(
                        switch (awaited.reason()) {
                            case COPIES_DATA -> AwaitedReason.COPIES_DATA;
                            case HANDS_OVER -> AwaitedReason.HANDS_OVER;
                            case NOT_ALIVE -> AwaitedReason.NOT_ALIVE;
                        })
                .setPartitions(awaited.partitions())
                .setSinceMillis(Math.max(0, wallMillis - awaited.sinceMillis()))
                .build();
    }
}
