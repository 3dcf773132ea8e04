package io.dotkv.cluster.grpc;

import com.google.common.primitives.Booleans;
import io.dotkv.cluster.admin.ClusterAdmin;
import io.dotkv.cluster.admin.DatabaseAdmin;
import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterPeer;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.kernel.NodeIdentity;
import io.dotkv.kernel.PartitionRule;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.proto.cluster.v1.AddressMismatch;
import io.dotkv.proto.cluster.v1.AskAcceptorRequest;
import io.dotkv.proto.cluster.v1.AskAcceptorResponse;
import io.dotkv.proto.cluster.v1.AttachRequest;
import io.dotkv.proto.cluster.v1.AttachResponse;
import io.dotkv.proto.cluster.v1.BootRequest;
import io.dotkv.proto.cluster.v1.BootResponse;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc.ClusterServiceImplBase;
import io.dotkv.proto.cluster.v1.ControlMovesRequest;
import io.dotkv.proto.cluster.v1.ControlMovesResponse;
import io.dotkv.proto.cluster.v1.DecommissionRequest;
import io.dotkv.proto.cluster.v1.DecommissionResponse;
import io.dotkv.proto.cluster.v1.ExchangeStateRequest;
import io.dotkv.proto.cluster.v1.ExchangeStateResponse;
import io.dotkv.proto.cluster.v1.FormRequest;
import io.dotkv.proto.cluster.v1.FormResponse;
import io.dotkv.proto.cluster.v1.GetAgreedRequest;
import io.dotkv.proto.cluster.v1.GetAgreedResponse;
import io.dotkv.proto.cluster.v1.GetClusterRequest;
import io.dotkv.proto.cluster.v1.GetClusterResponse;
import io.dotkv.proto.cluster.v1.GetDatabasesRequest;
import io.dotkv.proto.cluster.v1.GetDatabasesResponse;
import io.dotkv.proto.cluster.v1.GetLayoutRequest;
import io.dotkv.proto.cluster.v1.GetLayoutResponse;
import io.dotkv.proto.cluster.v1.GiveUpRegionRequest;
import io.dotkv.proto.cluster.v1.GiveUpRegionResponse;
import io.dotkv.proto.cluster.v1.GrantBootRequest;
import io.dotkv.proto.cluster.v1.GrantBootResponse;
import io.dotkv.proto.cluster.v1.LeaveForGoodRequest;
import io.dotkv.proto.cluster.v1.LeaveForGoodResponse;
import io.dotkv.proto.cluster.v1.PlanLayoutRequest;
import io.dotkv.proto.cluster.v1.PlanLayoutResponse;
import io.dotkv.proto.cluster.v1.ProbeIndirectlyRequest;
import io.dotkv.proto.cluster.v1.ProbeIndirectlyResponse;
import io.dotkv.proto.cluster.v1.ProbeRequest;
import io.dotkv.proto.cluster.v1.ProbeResponse;
import io.dotkv.proto.cluster.v1.ProposeRequest;
import io.dotkv.proto.cluster.v1.ProposeResponse;
import io.dotkv.proto.cluster.v1.RebalanceRequest;
import io.dotkv.proto.cluster.v1.RebalanceResponse;
import io.dotkv.proto.cluster.v1.RemoveMemberRequest;
import io.dotkv.proto.cluster.v1.RemoveMemberResponse;
import io.dotkv.proto.cluster.v1.RemoveZoneRequest;
import io.dotkv.proto.cluster.v1.RemoveZoneResponse;
import io.dotkv.proto.cluster.v1.SetReplicasRequest;
import io.dotkv.proto.cluster.v1.SetReplicasResponse;
import io.dotkv.proto.cluster.v1.UpdateDatabaseRequest;
import io.dotkv.proto.cluster.v1.UpdateDatabaseResponse;
import io.dotkv.proto.cluster.v1.UpdateMemberRequest;
import io.dotkv.proto.cluster.v1.UpdateMemberResponse;
import io.dotkv.proto.cluster.v1.WatchRequest;
import io.dotkv.proto.cluster.v1.WatchResponse;
import io.dotkv.wire.BoundedCalls;
import io.dotkv.wire.identity.Mismatches.Mismatch;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** Offers the cluster layer of this process over gRPC. Never blocks, so it may run on an event loop. */
public final class ClusterGrpcService extends ClusterServiceImplBase {
    private final Cluster cluster;
    private final ClusterPeer peer;
    private final Clock clock;
    private final ClusterAdmin admin;
    private final Decommissions decommissions;
    private final Supplier<List<Mismatch>> mismatches;
    private final PlacementTimes times = new PlacementTimes();
    private final BoundedCalls calls = new BoundedCalls("cluster", Refusals::of);

    /**
     * @param cluster the layer
     * @param peer its side towards other nodes; of a local layer the same object
     * @param clock tells people how long ago something was
     * @param planner computes layouts, which can take a second
     * @param mismatches who has lately answered this process in the place of whom
     * @param members the channel to the cluster layer of a node at an address, over which no other node gets a call
     */
    public ClusterGrpcService(
            Cluster cluster,
            ClusterPeer peer,
            Clock clock,
            Executor planner,
            Supplier<List<Mismatch>> mismatches,
            BiFunction<NodeIdentity, String, Channel> members) {
        this.mismatches = mismatches;
        this.cluster = cluster;
        this.peer = peer;
        this.clock = clock;
        this.admin = new ClusterAdmin(cluster, planner);
        this.decommissions = new Decommissions(cluster, admin, members);
        var _ = cluster.watch(view -> times.viewed(view, clock.wallMillis()));
    }

    @Override
    public void getCluster(GetClusterRequest request, StreamObserver<GetClusterResponse> out) {
        calls.unary(
                out,
                cluster::view,
                view -> describe(view).toBuilder()
                        .addAllMismatches(mismatches.get().stream()
                                .map(ClusterGrpcService::encode)
                                .toList())
                        .build());
    }

    private static AddressMismatch encode(Mismatch mismatch) {
        return AddressMismatch.newBuilder()
                .setAddress(mismatch.address())
                .setNode(mismatch.meant().node())
                .setFoundNode(mismatch.found().node())
                .setFoundClusterId(mismatch.found().clusterId())
                .build();
    }

    private GetClusterResponse describe(ClusterView view) {
        return ViewCodec.encode(view, clock.wallMillis());
    }

    @Override
    public void getLayout(GetLayoutRequest request, StreamObserver<GetLayoutResponse> out) {
        calls.unary(out, cluster::view, view -> LayoutCodec.encode(view, times, clock.wallMillis()));
    }

    @Override
    public void planLayout(PlanLayoutRequest request, StreamObserver<PlanLayoutResponse> out) {
        calls.unary(
                out,
                () -> admin.plan(view -> LayoutCodec.encode(LayoutCodec.plan(request, view), view)),
                Function.identity());
    }

    @Override
    public void rebalance(RebalanceRequest request, StreamObserver<RebalanceResponse> out) {
        calls.unary(out, () -> admin.rebalance(request.getPlan()), LayoutCodec::encodeStarted);
    }

    @Override
    public void setReplicas(SetReplicasRequest request, StreamObserver<SetReplicasResponse> out) {
        calls.unary(
                out,
                () -> {
                    if (request.getRegionsCount() > 0 && request.getReplicas() != 0) {
                        throw new IllegalArgumentException("set either replicas or regions, not both");
                    }
                    return request.getRegionsCount() > 0
                            ? admin.setReplicas(RegionCodec.decode(request.getRegionsList()))
                            : admin.setReplicas(LayoutCodec.replicas(request.getReplicas()));
                },
                LayoutCodec::encodeAgreed);
    }

    @Override
    public void updateMember(UpdateMemberRequest request, StreamObserver<UpdateMemberResponse> out) {
        calls.unary(
                out,
                () -> admin.setRole(
                        WireText.node(request.getMember().getNode()),
                        LayoutCodec.decode(LayoutCodec.withoutRegion(request.getMember()))),
                moves -> UpdateMemberResponse.newBuilder()
                        .setPartitions(moves.targets().size())
                        .build());
    }

    @Override
    public void removeZone(RemoveZoneRequest request, StreamObserver<RemoveZoneResponse> out) {
        calls.unary(
                out,
                () -> admin.removeZone(LayoutCodec.zone(request.getZone()), request.getForce()),
                removed -> RemoveZoneResponse.newBuilder()
                        .addAllRemoved(
                                removed.stream().map(AgreementCodec::encode).toList())
                        .build());
    }

    @Override
    public void giveUpRegion(GiveUpRegionRequest request, StreamObserver<GiveUpRegionResponse> out) {
        calls.unary(out, () -> admin.giveUp(request.getRegion(), request.getConfirm()), RegionCodec::encode);
    }

    @Override
    public void getDatabases(GetDatabasesRequest request, StreamObserver<GetDatabasesResponse> out) {
        calls.unary(
                out,
                cluster::view,
                view -> DatabaseSettingsCodec.encode(
                        ClusterAdmin.agreementOf(view).state()));
    }

    @Override
    public void updateDatabase(UpdateDatabaseRequest request, StreamObserver<UpdateDatabaseResponse> out) {
        calls.unary(
                out,
                () -> {
                    if (!request.hasDatabase()
                            || Booleans.countTrue(request.hasRegion(), request.hasPartitionBy(), request.hasStrict())
                                    != 1) {
                        throw new IllegalArgumentException(
                                "set database, and one of region, partition_by and strict; an empty region means none");
                    }
                    DatabaseAdmin databases = new DatabaseAdmin(cluster);
                    if (request.hasStrict()) {
                        return databases.setStrict(request.getDatabase(), request.getStrict());
                    }
                    return request.hasRegion()
                            ? databases.setRegion(request.getDatabase(), request.getRegion())
                            : databases.setRule(request.getDatabase(), PartitionRule.named(request.getPartitionBy()));
                },
                revision -> UpdateDatabaseResponse.newBuilder()
                        .setRevision(revision)
                        .build());
    }

    @Override
    public void controlMoves(ControlMovesRequest request, StreamObserver<ControlMovesResponse> out) {
        calls.unary(
                out,
                () -> {
                    if (request.getAbort() && request.hasPaused() && !request.getPaused()) {
                        throw new IllegalArgumentException("aborted moves are paused; resume them with another call");
                    }
                    return admin.controlMoves(
                            settings -> settings.paused(request.getAbort()
                                            || (request.hasPaused() ? request.getPaused() : settings.isPaused()))
                                    .limited(
                                            request.hasBytesPerSecond()
                                                    ? request.getBytesPerSecond()
                                                    : settings.bytesPerSecond()),
                            request.getAbort());
                },
                LayoutCodec::encode);
    }

    @Override
    public void watch(WatchRequest request, StreamObserver<WatchResponse> out) {
        stream(
                out,
                view -> WatchResponse.newBuilder().setCluster(describe(view)).build());
    }

    @Override
    public void attach(AttachRequest request, StreamObserver<AttachResponse> out) {
        stream(out, ViewCodec::encodeAttached);
    }

    @Override
    public void removeMember(RemoveMemberRequest request, StreamObserver<RemoveMemberResponse> out) {
        calls.unary(
                out,
                () -> cluster.remove(WireText.node(request.getNode()), request.getForce()),
                AgreementCodec::encode);
    }

    @Override
    public void leaveForGood(LeaveForGoodRequest request, StreamObserver<LeaveForGoodResponse> out) {
        calls.unary(
                out,
                () -> request.getCancel() ? admin.stay() : cluster.leaveForGood(request.getForce()),
                AgreementCodec::encodeLeft);
    }

    @Override
    public void decommission(DecommissionRequest request, StreamObserver<DecommissionResponse> out) {
        calls.unary(
                out,
                () -> decommissions.begin(request),
                member -> DecommissionResponse.newBuilder()
                        .setNode(member.node().name())
                        .setNumber(member.number())
                        .setPartitions(member.partitions())
                        .build());
    }

    @Override
    public void boot(BootRequest request, StreamObserver<BootResponse> out) {
        calls.unary(out, () -> cluster.boot(AgreementCodec.decode(request)), AgreementCodec::encode);
    }

    @Override
    public void grantBoot(GrantBootRequest request, StreamObserver<GrantBootResponse> out) {
        calls.unary(out, () -> peer.grantBoot(BootCodec.decode(request)), BootCodec::encode);
    }

    @Override
    public void askAcceptor(AskAcceptorRequest request, StreamObserver<AskAcceptorResponse> out) {
        calls.unary(out, () -> peer.ask(RegisterCodec.decode(request)), RegisterCodec::encode);
    }

    @Override
    public void propose(ProposeRequest request, StreamObserver<ProposeResponse> out) {
        calls.unary(out, () -> peer.propose(StateChangeCodec.decode(request)), AgreementCodec::encode);
    }

    @Override
    public void getAgreed(GetAgreedRequest request, StreamObserver<GetAgreedResponse> out) {
        calls.unary(
                out,
                () -> peer.agreed(WireText.clusterId(request.getClusterId()), request.getVersion()),
                AgreementCodec::encodeAgreed);
    }

    @Override
    public void probe(ProbeRequest request, StreamObserver<ProbeResponse> out) {
        calls.unary(out, () -> peer.probe(ClusterCodec.decode(request)), ClusterCodec::encode);
    }

    @Override
    public void probeIndirectly(ProbeIndirectlyRequest request, StreamObserver<ProbeIndirectlyResponse> out) {
        calls.unary(out, () -> peer.probeIndirectly(ClusterCodec.decode(request)), ClusterCodec::encodeSeen);
    }

    @Override
    public void exchangeState(ExchangeStateRequest request, StreamObserver<ExchangeStateResponse> out) {
        calls.unary(out, () -> peer.exchange(ClusterCodec.decode(request)), ClusterCodec::encodeResponse);
    }

    @Override
    public void form(FormRequest request, StreamObserver<FormResponse> out) {
        calls.unary(out, () -> peer.form(ClusterCodec.decode(request)), ClusterCodec::encode);
    }

    private <M> void stream(StreamObserver<M> out, Function<ClusterView, M> encode) {
        calls.<String, ClusterView, M>stream(
                out, encode, 1, waiting -> cluster.watch(view -> waiting.accept("view", view)));
    }
}
