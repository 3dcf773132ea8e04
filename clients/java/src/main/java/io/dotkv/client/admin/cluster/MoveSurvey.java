package io.dotkv.client.admin.cluster;

import com.google.common.collect.Maps;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.internal.Call;
import io.dotkv.client.internal.Caller;
import io.dotkv.client.internal.ClusterSurvey;
import io.dotkv.client.internal.Stages;
import io.dotkv.proto.cluster.v1.Addresses;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.cluster.v1.GetLayoutRequest;
import io.dotkv.proto.cluster.v1.GetLayoutResponse;
import io.dotkv.proto.replication.v1.GetPullsRequest;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.storage.v1.GetUsageRequest;
import io.dotkv.proto.storage.v1.StorageServiceGrpc;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Asks the members for what plans and the progress of moves need beside the layout. */
final class MoveSurvey {
    static final Call<GetLayoutRequest, GetLayoutResponse> LAYOUT =
            Call.read(ClusterServiceGrpc.getGetLayoutMethod(), GetLayoutRequest.getDefaultInstance());

    private static final PartitionSizes NO_SIZES = new PartitionSizes(Map.of());

    private MoveSurvey() {}

    /** @param survey is made only if a partition would move */
    static CompletableFuture<MovePlan> plan(
            Caller caller, PlannedChange change, Supplier<CompletableFuture<ClusterSurvey>> survey) {
        return Stages.then(
                caller.call(Call.read(ClusterServiceGrpc.getPlanLayoutMethod(), change.request())),
                plan -> plan.getMovesCount() == 0
                        ? CompletableFuture.completedFuture(NO_SIZES.estimate(plan))
                        : survey.get().thenCompose(MoveSurvey::sizes).thenApply(sizes -> sizes.estimate(plan)));
    }

    /** With the layout of a node that the survey has reached; an empty one while no cluster has formed. */
    static CompletableFuture<MoveStatus> status(ClusterSurvey survey) {
        return survey.inCluster()
                .map(node -> node.call(LAYOUT))
                .orElseGet(() -> CompletableFuture.completedFuture(GetLayoutResponse.getDefaultInstance()))
                .thenCompose(layout -> status(survey, LayoutMessages.decode(layout)));
    }

    static CompletableFuture<MoveStatus> status(ClusterSurvey survey, PartitionLayout layout) {
        CompletableFuture<SortedMap<String, List<MoveStatus.Pulls>>> pulls = survey.askMembers(
                        Addresses::getReplication,
                        Call.read(ReplicationServiceGrpc.getGetPullsMethod(), GetPullsRequest.getDefaultInstance()))
                .thenApply(answers -> Collections.unmodifiableSortedMap(
                        new TreeMap<>(Maps.transformValues(answers, LayoutMessages::decode))));
        return layout.moving().isEmpty()
                ? pulls.thenCombine(pending(survey), (pulled, plan) -> new MoveStatus(layout, List.of(), pulled, plan))
                : pulls.thenCombine(
                        sizes(survey),
                        (pulled, sizes) -> new MoveStatus(layout, sizes.progress(layout), pulled, Optional.empty()));
    }

    /** Without it, the rest of a status is still true. */
    private static CompletableFuture<Optional<MovePlan>> pending(ClusterSurvey survey) {
        return survey.inCluster()
                .map(node -> plan(node, PlannedChange.NONE, () -> CompletableFuture.completedFuture(survey))
                        .thenApply(Optional::of)
                        .exceptionally(MoveSurvey::unanswered))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
    }

    private static Optional<MovePlan> unanswered(Throwable thrown) {
        if (Stages.causeOf(thrown) instanceof DotKvException) {
            return Optional.empty();
        }
        throw new CompletionException(Stages.causeOf(thrown));
    }

    private static CompletableFuture<PartitionSizes> sizes(ClusterSurvey survey) {
        return survey.askMembers(
                        Addresses::getStorage,
                        Call.read(StorageServiceGrpc.getGetUsageMethod(), GetUsageRequest.getDefaultInstance()))
                .thenApply(PartitionSizes::new);
    }
}
