package io.dotkv.client.admin.cluster;

import io.dotkv.proto.cluster.v1.PlanLayoutRequest;
import io.dotkv.proto.cluster.v1.RegionCounts;
import io.dotkv.proto.cluster.v1.Replacement;

/** A change of the cluster to plan for, see {@link ClusterAdmin#plan(PlannedChange)}. Immutable. */
public final class PlannedChange {
    /** The members as they are. */
    public static final PlannedChange NONE = new PlannedChange(PlanLayoutRequest.newBuilder());

    private final PlanLayoutRequest request;

    private PlannedChange(PlanLayoutRequest.Builder request) {
        this.request = request.build();
    }

    /** A new node joins. It has no zone and the capacity 1, unless the options say otherwise. */
    public static PlannedChange join(String node, MemberOptions options) {
        return new PlannedChange(PlanLayoutRequest.newBuilder().setJoin(options.of(node)));
    }

    /** A member gets another zone or capacity. */
    public static PlannedChange update(String node, MemberOptions options) {
        return new PlannedChange(PlanLayoutRequest.newBuilder().setUpdate(options.of(node)));
    }

    /** A member is removed, and a new node with its zone and capacity joins. */
    public static PlannedChange replace(String node, String by) {
        return new PlannedChange(PlanLayoutRequest.newBuilder()
                .setReplace(Replacement.newBuilder().setNode(node).setBy(by)));
    }

    /** A member hands over its partitions and leaves. */
    public static PlannedChange leave(String node) {
        return new PlannedChange(PlanLayoutRequest.newBuilder().setLeave(node));
    }

    /** A member is removed. */
    public static PlannedChange remove(String node) {
        return new PlannedChange(PlanLayoutRequest.newBuilder().setRemove(node));
    }

    /** All members of a zone are removed. */
    public static PlannedChange removeZone(String zone) {
        return new PlannedChange(PlanLayoutRequest.newBuilder().setRemoveZone(zone));
    }

    /** Each partition is to have so many replicas, 1 to 9. */
    public static PlannedChange setReplicas(int replicas) {
        return new PlannedChange(PlanLayoutRequest.newBuilder().setReplicas(replicas));
    }

    /** These regions are to have so many replicas of each partition. The other regions keep their numbers. */
    public static PlannedChange setReplicas(ReplicasByRegion replicas) {
        return new PlannedChange(PlanLayoutRequest.newBuilder()
                .setRegions(RegionCounts.newBuilder().addAllRegions(replicas.messages())));
    }

    PlanLayoutRequest request() {
        return request;
    }
}
