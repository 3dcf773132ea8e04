package io.dotkv.client.admin.cluster;

import com.google.protobuf.Message;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.call.UnknownOutcomeException;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.internal.Call;
import io.dotkv.client.internal.Caller;
import io.dotkv.client.internal.ClusterSurvey;
import io.dotkv.client.internal.Messages;
import io.dotkv.client.internal.Polling;
import io.dotkv.client.internal.Stages;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.cluster.v1.GetClusterRequest;
import io.dotkv.proto.cluster.v1.GetClusterResponse;
import io.dotkv.proto.cluster.v1.GetDatabasesRequest;
import io.dotkv.proto.cluster.v1.GetDatabasesResponse;
import io.dotkv.proto.cluster.v1.GiveUpRegionRequest;
import io.dotkv.proto.cluster.v1.LeaveForGoodRequest;
import io.dotkv.proto.cluster.v1.Phase;
import io.dotkv.proto.cluster.v1.RebalanceRequest;
import io.dotkv.proto.cluster.v1.RebalanceResponse;
import io.dotkv.proto.cluster.v1.RemoveMemberRequest;
import io.dotkv.proto.cluster.v1.RemoveZoneRequest;
import io.dotkv.proto.cluster.v1.SetReplicasRequest;
import io.dotkv.proto.cluster.v1.SetReplicasResponse;
import io.dotkv.proto.cluster.v1.UpdateDatabaseRequest;
import io.dotkv.proto.cluster.v1.UpdateDatabaseResponse;
import io.dotkv.proto.cluster.v1.UpdateMemberRequest;
import io.dotkv.proto.cluster.v1.UpdateMemberResponse;
import io.dotkv.proto.cluster.v1.WatchRequest;
import io.dotkv.proto.cluster.v1.WatchResponse;
import io.dotkv.proto.node.v1.GetActivityRequest;
import io.dotkv.proto.node.v1.GetHomesRequest;
import io.dotkv.proto.node.v1.NodeHome;
import io.dotkv.proto.node.v1.NodeServiceGrpc;
import io.dotkv.proto.node.v1.RegionHomes;
import io.dotkv.proto.replication.v1.ConvergeRequest;
import io.dotkv.proto.replication.v1.GetRegionLagRequest;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.replication.v1.ScrubResponse;
import io.dotkv.proto.storage.v1.DescribeResponse;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** {@link ClusterAdmin} with methods that return at once. Threading: any thread. */
public final class AsyncClusterAdmin {
    private static final Duration PAUSE = Duration.ofMillis(250);
    private static final Duration HANDOVER_PATIENCE = Duration.ofSeconds(45);
    private static final Duration RULE_PATIENCE = Duration.ofMinutes(2);
    private static final Call<GetDatabasesRequest, GetDatabasesResponse> DATABASES =
            Call.read(ClusterServiceGrpc.getGetDatabasesMethod(), GetDatabasesRequest.getDefaultInstance());

    private final Caller caller;

    /** No part of the API. */
    public AsyncClusterAdmin(Caller caller) {
        this.caller = caller;
    }

    /** See {@link ClusterAdmin#info()}. */
    public CompletionStage<ClusterInfo> info() {
        return Stages.map(
                caller.call(
                        Call.read(ClusterServiceGrpc.getGetClusterMethod(), GetClusterRequest.getDefaultInstance())),
                MemberMessages::decode);
    }

    /** See {@link ClusterAdmin#homes()}. */
    public CompletionStage<List<String>> homes() {
        // Without an answer to this call, as from a node of an older release, the layout's preference counts.
        CompletableFuture<List<RegionHomes>> inForce = caller.call(
                        Call.read(NodeServiceGrpc.getGetHomesMethod(), GetHomesRequest.getDefaultInstance()))
                .handle((answer, failure) -> failure == null ? answer.getRegionsList() : List.of());
        return Stages.then(
                caller.call(
                        Call.read(ClusterServiceGrpc.getGetClusterMethod(), GetClusterRequest.getDefaultInstance())),
                cluster -> inForce.thenApply(regions -> cluster.getHomesList().stream()
                        .map(preferred -> homeInForce(preferred, RegionInfo.decode(cluster), regions))
                        .sorted()
                        .toList()));
    }

    private static String homeInForce(String preferred, RegionInfo info, List<RegionHomes> regions) {
        return regions.stream()
                .filter(each -> !info.isOn() || each.getRegion().equals(info.regionOf(preferred)))
                .flatMap(each -> each.getHomesList().stream())
                .max(Comparator.comparingInt(NodeHome::getPartitionsCount))
                .map(NodeHome::getNode)
                .orElse(preferred);
    }

    /** See {@link ClusterAdmin#regions()}. */
    public CompletionStage<RegionInfo> regions() {
        return Stages.map(
                caller.call(
                        Call.read(ClusterServiceGrpc.getGetClusterMethod(), GetClusterRequest.getDefaultInstance())),
                RegionInfo::decode);
    }

    /** See {@link ClusterAdmin#regionLinks()}. */
    public CompletionStage<List<RegionLink>> regionLinks() {
        return Stages.map(
                caller.call(Call.read(
                        ReplicationServiceGrpc.getGetRegionLagMethod(), GetRegionLagRequest.getDefaultInstance())),
                answer -> answer.getLinksList().stream().map(RegionLink::decode).toList());
    }

    /** See {@link ClusterAdmin#databases()}. */
    public CompletionStage<List<DatabaseInfo>> databases() {
        return Stages.map(
                caller.call(DATABASES),
                all -> all.getDatabasesList().stream().map(DatabaseInfo::decode).toList());
    }

    /** See {@link ClusterAdmin#setDatabaseRegion(int, String)}. */
    public CompletionStage<DatabaseInfo> setDatabaseRegion(int database, String region) {
        return Stages.then(
                change(
                        ClusterServiceGrpc.getUpdateDatabaseMethod(),
                        UpdateDatabaseRequest.newBuilder()
                                .setDatabase(database)
                                .setRegion(region)
                                .build(),
                        UpdateDatabaseResponse::getRevision),
                revision -> afterHandover(database, revision));
    }

    /** See {@link ClusterAdmin#setDatabaseStrict(int, boolean)}. */
    public CompletionStage<DatabaseInfo> setDatabaseStrict(int database, boolean isStrict) {
        return Stages.then(
                change(
                        ClusterServiceGrpc.getUpdateDatabaseMethod(),
                        UpdateDatabaseRequest.newBuilder()
                                .setDatabase(database)
                                .setStrict(isStrict)
                                .build(),
                        UpdateDatabaseResponse::getRevision),
                revision -> afterHandover(database, revision));
    }

    /** See {@link ClusterAdmin#partitionBy(int, String)}. */
    public CompletionStage<RuleOutcome> partitionBy(int database, String rule) {
        return Stages.then(
                change(
                        ClusterServiceGrpc.getUpdateDatabaseMethod(),
                        UpdateDatabaseRequest.newBuilder()
                                .setDatabase(database)
                                .setPartitionBy(rule)
                                .build(),
                        UpdateDatabaseResponse::getRevision),
                revision -> afterRuleChange(database, rule, revision));
    }

    /** The change goes on without this client, so a failure of the call must not say that nothing was done. */
    private CompletableFuture<GetDatabasesResponse> databasesDuringChange() {
        CompletableFuture<GetDatabasesResponse> call = caller.call(DATABASES);
        return Stages.cancelling(
                call,
                call.exceptionallyCompose(thrown -> CompletableFuture.failedFuture(
                        Stages.causeOf(thrown) instanceof DotKvException failure
                                ? new UnknownOutcomeException(
                                        "the change has begun, and its outcome is unknown: " + failure.getMessage(),
                                        failure.code(),
                                        failure.reason(),
                                        failure.endpoint().orElse(null),
                                        "")
                                : thrown)));
    }

    private CompletableFuture<RuleOutcome> afterRuleChange(int database, String rule, long revision) {
        long endNanos = System.nanoTime() + RULE_PATIENCE.toNanos();
        CompletableFuture<GetDatabasesResponse> last = Polling.until(
                caller,
                PAUSE,
                before -> databasesDuringChange(),
                all -> (all.getRevision() >= revision
                                && all.getDatabases(database)
                                        .getNextPartitionBy()
                                        .isEmpty())
                        || System.nanoTime() - endNanos >= 0);
        return Stages.map(last, all -> {
            DatabaseInfo after = DatabaseInfo.decode(all.getDatabases(database));
            return new RuleOutcome(after, after.partitionBy().equals(rule) ? "" : all.getObjection());
        });
    }

    private CompletableFuture<DatabaseInfo> afterHandover(int database, long revision) {
        long endNanos = System.nanoTime() + HANDOVER_PATIENCE.toNanos();
        CompletableFuture<GetDatabasesResponse> last = Polling.until(
                caller,
                PAUSE,
                before -> databasesDuringChange(),
                all -> (all.getRevision() >= revision
                                && !all.getDatabases(database).hasNextRegion())
                        || System.nanoTime() - endNanos >= 0);
        return Stages.map(last, all -> DatabaseInfo.decode(all.getDatabases(database)));
    }

    /** See {@link ClusterAdmin#contestedDatabases()}. */
    public CompletionStage<List<Integer>> contestedDatabases() {
        return Stages.map(
                ClusterSurvey.of(caller),
                survey -> survey.members().stream()
                        .flatMap(member -> member.storage().stream())
                        .flatMap(storage -> storage.getRegionConflictsList().stream())
                        .filter(conflicts -> conflicts.getHashes() > 0)
                        .map(DescribeResponse.RegionConflicts::getDatabase)
                        .distinct()
                        .sorted()
                        .toList());
    }

    /** See {@link ClusterAdmin#partitioningNotes()}. */
    public CompletionStage<List<PartitioningNote>> partitioningNotes() {
        return Stages.map(
                caller.call(Call.read(NodeServiceGrpc.getGetActivityMethod(), GetActivityRequest.getDefaultInstance())),
                activity -> activity.getAdviceList().stream()
                        .map(PartitioningNote::decode)
                        .toList());
    }

    /** See {@link ClusterAdmin#watch(ClusterListener)}. */
    public CompletionStage<Void> watch(ClusterListener listener) {
        Call<WatchRequest, WatchResponse> call =
                Call.read(ClusterServiceGrpc.getWatchMethod(), WatchRequest.getDefaultInstance());
        CompletableFuture<Optional<DotKvException>> enough = Polling.until(
                caller,
                PAUSE,
                before -> StreamReader.follow(
                        caller,
                        call,
                        seen -> listener.changed(
                                MemberMessages.decode(seen.getCluster()), RegionInfo.decode(seen.getCluster()))),
                broken -> {
                    broken.ifPresent(listener::interrupted);
                    return broken.isEmpty();
                });
        return Stages.cancelling(enough, enough.thenAccept(end -> {}));
    }

    /** See {@link ClusterAdmin#nodes()}. */
    public CompletionStage<List<NodeReport>> nodes() {
        return Stages.map(ClusterSurvey.of(caller), survey -> new SurveyFindings(survey).nodes());
    }

    /** See {@link ClusterAdmin#status()}. */
    public CompletionStage<ClusterStatus> status() {
        return Stages.map(judged(), ClusterHealth::status);
    }

    /** See {@link ClusterAdmin#health()}. */
    public CompletionStage<ClusterHealth> health() {
        return judged();
    }

    private CompletableFuture<ClusterHealth> judged() {
        return Stages.then(ClusterSurvey.ofEndpoints(caller), endpoints -> {
            // Both wait for a member that hangs, so they run side by side.
            CompletableFuture<HealthInquiry> inquiry = HealthInquiry.of(ofOneCluster(endpoints));
            return Stages.then(
                    endpoints.withMembers(),
                    survey -> MoveSurvey.status(survey)
                            .thenCombine(
                                    inquiry.thenCompose(first -> first.orOfBetterMember(survey)),
                                    new SurveyFindings(survey)::health));
        });
    }

    /** See {@link ClusterAdmin#layout()}. */
    public CompletionStage<PartitionLayout> layout() {
        return Stages.map(caller.call(MoveSurvey.LAYOUT), LayoutMessages::decode);
    }

    /** See {@link ClusterAdmin#moves(PartitionLayout)}. */
    public CompletionStage<MoveStatus> moves(PartitionLayout layout) {
        return Stages.then(ClusterSurvey.of(caller), survey -> MoveSurvey.status(survey, layout));
    }

    /** See {@link ClusterAdmin#controlMoves(MoveControl)}. */
    public CompletionStage<MoveControl.Result> controlMoves(MoveControl control) {
        return change(ClusterServiceGrpc.getControlMovesMethod(), control.request(), LayoutMessages::decode);
    }

    /** See {@link ClusterAdmin#plan(PlannedChange)}. */
    public CompletionStage<MovePlan> plan(PlannedChange change) {
        return MoveSurvey.plan(caller, change, () -> ClusterSurvey.of(caller));
    }

    /** See {@link ClusterAdmin#rebalance()}. */
    public CompletionStage<Integer> rebalance() {
        return rebalance("");
    }

    /** See {@link ClusterAdmin#rebalance(String)}. */
    public CompletionStage<Integer> rebalance(String planId) {
        return change(
                ClusterServiceGrpc.getRebalanceMethod(),
                RebalanceRequest.newBuilder().setPlan(planId).build(),
                RebalanceResponse::getPartitions);
    }

    /** See {@link ClusterAdmin#setReplicas(int)}. */
    public CompletionStage<Integer> setReplicas(int replicas) {
        return change(
                ClusterServiceGrpc.getSetReplicasMethod(),
                SetReplicasRequest.newBuilder().setReplicas(replicas).build(),
                SetReplicasResponse::getPartitions);
    }

    /** See {@link ClusterAdmin#setReplicas(ReplicasByRegion)}. */
    public CompletionStage<Integer> setReplicas(ReplicasByRegion replicas) {
        return change(
                ClusterServiceGrpc.getSetReplicasMethod(),
                SetReplicasRequest.newBuilder()
                        .addAllRegions(replicas.messages())
                        .build(),
                SetReplicasResponse::getPartitions);
    }

    /** See {@link ClusterAdmin#update(String, MemberOptions)}. */
    public CompletionStage<Integer> update(String node, MemberOptions options) {
        return change(
                ClusterServiceGrpc.getUpdateMemberMethod(),
                UpdateMemberRequest.newBuilder().setMember(options.of(node)).build(),
                UpdateMemberResponse::getPartitions);
    }

    /** See {@link ClusterAdmin#leave(Endpoint)}. */
    public CompletionStage<LeavingNode> leave(Endpoint node) {
        return leave(node, LeaveForGoodRequest.newBuilder());
    }

    /** See {@link ClusterAdmin#forceLeave(Endpoint)}. */
    public CompletionStage<LeavingNode> forceLeave(Endpoint node) {
        return leave(node, LeaveForGoodRequest.newBuilder().setForce(true));
    }

    /** See {@link ClusterAdmin#cancelLeave(Endpoint)}. */
    public CompletionStage<LeavingNode> cancelLeave(Endpoint node) {
        return leave(node, LeaveForGoodRequest.newBuilder().setCancel(true));
    }

    /** See {@link ClusterAdmin#remove(String)}. */
    public CompletionStage<DepartedNode> remove(String node) {
        return remove(node, false);
    }

    /** See {@link ClusterAdmin#forceRemove(String)}. */
    public CompletionStage<DepartedNode> forceRemove(String node) {
        return remove(node, true);
    }

    /** See {@link ClusterAdmin#removeZone(String)}. */
    public CompletionStage<List<DepartedNode>> removeZone(String zone) {
        return removeZone(zone, false);
    }

    /** See {@link ClusterAdmin#forceRemoveZone(String)}. */
    public CompletionStage<List<DepartedNode>> forceRemoveZone(String zone) {
        return removeZone(zone, true);
    }

    /** See {@link ClusterAdmin#planGiveUp(String)}. */
    public CompletionStage<RegionLoss> planGiveUp(String region) {
        GiveUpRegionRequest request =
                GiveUpRegionRequest.newBuilder().setRegion(region).build();

        return Stages.map(caller.call(Call.read(ClusterServiceGrpc.getGiveUpRegionMethod(), request)), RegionLoss::of);
    }

    /** See {@link ClusterAdmin#giveUp(String)}. */
    public CompletionStage<RegionLoss> giveUp(String region) {
        return change(
                ClusterServiceGrpc.getGiveUpRegionMethod(),
                GiveUpRegionRequest.newBuilder()
                        .setRegion(region)
                        .setConfirm(true)
                        .build(),
                RegionLoss::of);
    }

    /** See {@link ClusterAdmin#clocks()}. */
    public CompletionStage<ReplicaClocks> clocks() {
        return Stages.then(ClusterSurvey.of(caller), ReplicaClocks::of);
    }

    /** See {@link ClusterAdmin#converge(Duration)}. */
    public CompletionStage<ConvergeResult> converge(Duration patience) {
        return converge(patience, behind -> {});
    }

    /** See {@link ClusterAdmin#converge(Duration, Consumer)}. */
    public CompletionStage<ConvergeResult> converge(Duration patience, Consumer<ConvergeResult> progress) {
        long startNanos = System.nanoTime();
        return Polling.until(caller, PAUSE, this::convergeAfter, result -> {
            if (result.isConverged()
                    || Duration.ofNanos(System.nanoTime() - startNanos).compareTo(patience) >= 0) {
                return true;
            }
            progress.accept(result);
            return false;
        });
    }

    /** See {@link ClusterAdmin#scrub(ScrubOptions)}. */
    public CompletionStage<ScrubResult> scrub(ScrubOptions options) {
        return scrub(options, soFar -> {});
    }

    /** See {@link ClusterAdmin#scrub(ScrubOptions, Consumer)}. */
    public CompletionStage<ScrubResult> scrub(ScrubOptions options, Consumer<ScrubResult> progress) {
        AtomicReference<@Nullable ScrubResult> last = new AtomicReference<>();
        Predicate<ScrubResponse> wantsMore = news -> {
            ScrubResult before = last.get();
            ScrubResult soFar = StorageMessages.decode(news, before == null ? List.of() : before.findings());
            last.set(soFar);
            progress.accept(soFar);
            return !soFar.isOver();
        };
        return Stages.map(
                StreamReader.follow(
                        caller, Call.read(ReplicationServiceGrpc.getScrubMethod(), options.request()), wantsMore),
                broken -> {
                    if (broken.isPresent()) {
                        throw broken.get();
                    }
                    return Objects.requireNonNull(last.get());
                });
    }

    private static ClusterSurvey ofOneCluster(ClusterSurvey survey) {
        long clusters = survey.views().stream()
                .map(ClusterSurvey.View::cluster)
                .filter(view -> view.getPhase() == Phase.FORMED)
                .map(GetClusterResponse::getClusterId)
                .distinct()
                .count();
        if (clusters > 1) {
            throw new RefusedException(
                    "the endpoints belong to " + clusters + " different clusters.",
                    ErrorCode.FAILED_PRECONDITION,
                    "DIFFERENT_CLUSTERS",
                    null);
        }
        return survey;
    }

    private CompletableFuture<LeavingNode> leave(Endpoint node, LeaveForGoodRequest.Builder request) {
        return Stages.map(
                caller.at(List.of(node))
                        .call(Call.atMostOnce(ClusterServiceGrpc.getLeaveForGoodMethod(), request.build())),
                leaving -> new LeavingNode(leaving.getNode(), leaving.getNumber(), leaving.getPartitions()));
    }

    private CompletableFuture<DepartedNode> remove(String node, boolean force) {
        return change(
                ClusterServiceGrpc.getRemoveMemberMethod(),
                RemoveMemberRequest.newBuilder().setNode(node).setForce(force).build(),
                MemberMessages::decode);
    }

    private CompletableFuture<List<DepartedNode>> removeZone(String zone, boolean force) {
        return change(
                ClusterServiceGrpc.getRemoveZoneMethod(),
                RemoveZoneRequest.newBuilder().setZone(zone).setForce(force).build(),
                response -> response.getRemovedList().stream()
                        .map(MemberMessages::decode)
                        .toList());
    }

    private CompletableFuture<ConvergeResult> convergeAfter(Optional<ConvergeResult> before) {
        Bytes goal = before.map(ConvergeResult::goal).orElse(Bytes.EMPTY);
        ConvergeRequest request =
                ConvergeRequest.newBuilder().setGoal(Messages.of(goal)).build();
        return Stages.map(
                caller.call(Call.read(ReplicationServiceGrpc.getConvergeMethod(), request)), StorageMessages::decode);
    }

    /** Changes have no request id, so an attempt that arrived late could undo a later change. */
    private <Q extends Message, R, T> CompletableFuture<T> change(
            MethodDescriptor<Q, R> method, Q request, Function<R, T> result) {
        return Stages.map(caller.call(Call.atMostOnce(method, request)), result);
    }
}
