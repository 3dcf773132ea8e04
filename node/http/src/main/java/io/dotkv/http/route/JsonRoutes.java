package io.dotkv.http.route;

import com.google.protobuf.Message;
import io.dotkv.http.codec.MessageJson;
import io.dotkv.http.codec.QueryFields;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.collection.v1.CollectionServiceGrpc;
import io.dotkv.proto.demo.v1.DemoServiceGrpc;
import io.dotkv.proto.feed.v1.FeedServiceGrpc;
import io.dotkv.proto.feed.v1.WatchRequest;
import io.dotkv.proto.feed.v1.WatchResponse;
import io.dotkv.proto.node.v1.NodeServiceGrpc;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.security.v1.SecurityServiceGrpc;
import io.dotkv.proto.strict.v1.LockServiceGrpc;
import io.dotkv.proto.strict.v1.StrictServiceGrpc;
import io.grpc.MethodDescriptor;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * The routes whose requests and answers are the messages of their rpcs. GET and DELETE take the request from the query,
 * and POST from the body.
 */
final class JsonRoutes {

    private JsonRoutes() {}

    static List<ApiRoute<?, ?>> all() {
        return Stream.of(keys(), collections(), strict(), feeds(), cluster(), security())
                .flatMap(List::stream)
                .toList();
    }

    private static List<ApiRoute<?, ?>> keys() {
        return List.of(
                get("/v1/keys", ReplicationServiceGrpc.getScanMethod()),
                get("/v1/types", ReplicationServiceGrpc.getReadMethod()),
                post("/v1/types", ReplicationServiceGrpc.getUpdateMethod()),
                post("/v1/expire", ReplicationServiceGrpc.getExpireMethod()),
                ask("/v1/combine", ReplicationServiceGrpc.getCombineSetsMethod()),
                get("/v1/explain", ReplicationServiceGrpc.getExplainMethod()),
                ask("/v1/batch/get", ReplicationServiceGrpc.getGetManyMethod()),
                post("/v1/batch/put", ReplicationServiceGrpc.getPutManyMethod()),
                post("/v1/batch/delete", ReplicationServiceGrpc.getDeleteManyMethod()));
    }

    private static List<ApiRoute<?, ?>> collections() {
        return List.of(
                post("/v1/collections/add", CollectionServiceGrpc.getAddMethod()),
                post("/v1/collections/remove", CollectionServiceGrpc.getRemoveMethod()),
                post("/v1/collections/increment", CollectionServiceGrpc.getIncrementMethod()),
                post("/v1/collections/pop", CollectionServiceGrpc.getPopMethod()),
                ask("/v1/collections/get", CollectionServiceGrpc.getGetMethod()),
                get("/v1/collections/rank", CollectionServiceGrpc.getRankMethod()),
                get("/v1/collections/scan", CollectionServiceGrpc.getScanMethod()),
                get("/v1/collections/describe", CollectionServiceGrpc.getDescribeMethod()),
                post("/v1/collections/expire", CollectionServiceGrpc.getExpireMethod()),
                post("/v1/collections/delete", CollectionServiceGrpc.getDeleteMethod()),
                post("/v1/collections/expire-fields", CollectionServiceGrpc.getExpireFieldsMethod()),
                post("/v1/collections/append", CollectionServiceGrpc.getAppendEntryMethod()),
                post("/v1/collections/trim", CollectionServiceGrpc.getTrimEntriesMethod()),
                get("/v1/collections/groups", CollectionServiceGrpc.getListStreamGroupsMethod()),
                get("/v1/collections/records", CollectionServiceGrpc.getReadRecordsMethod()),
                post("/v1/collections/records", CollectionServiceGrpc.getLoadRecordsMethod()));
    }

    private static List<ApiRoute<?, ?>> strict() {
        return List.of(
                get("/v1/strict", StrictServiceGrpc.getScanMethod()),
                post("/v1/batch/strict", StrictServiceGrpc.getBatchMethod()),
                post("/v1/sequences", StrictServiceGrpc.getNextMethod()),
                post("/v1/leases", LockServiceGrpc.getGrantMethod()),
                post("/v1/leases/keep-alive", LockServiceGrpc.getKeepAliveMethod()),
                delete("/v1/leases", LockServiceGrpc.getRevokeMethod()),
                get("/v1/locks", LockServiceGrpc.getListLocksMethod()),
                post("/v1/locks", LockServiceGrpc.getLockMethod()),
                delete("/v1/locks", LockServiceGrpc.getUnlockMethod()),
                get("/v1/locks/holders", LockServiceGrpc.getGetHoldersMethod()));
    }

    private static List<ApiRoute<?, ?>> feeds() {
        return List.of(
                watch(get("/v1/watch", FeedServiceGrpc.getWatchMethod())),
                watch(ask("/v1/watch", FeedServiceGrpc.getWatchMethod())),
                get("/v1/history", FeedServiceGrpc.getReadAtMethod()),
                get("/v1/groups", FeedServiceGrpc.getListGroupsMethod()),
                post("/v1/groups", FeedServiceGrpc.getCommitMethod()),
                delete("/v1/groups", FeedServiceGrpc.getDeleteGroupMethod()));
    }

    private static List<ApiRoute<?, ?>> cluster() {
        return List.of(
                get("/v1/cluster", ClusterServiceGrpc.getGetClusterMethod()),
                get("/v1/cluster/layout", ClusterServiceGrpc.getGetLayoutMethod()),
                get("/v1/cluster/activity", NodeServiceGrpc.getGetActivityMethod()),
                get("/v1/cluster/health", NodeServiceGrpc.getGetHealthMethod()),
                get("/v1/cluster/homes", NodeServiceGrpc.getGetHomesMethod()),
                get("/v1/cluster/lag", ReplicationServiceGrpc.getGetRegionLagMethod()),
                get("/v1/cluster/databases", ClusterServiceGrpc.getGetDatabasesMethod()),
                post("/v1/cluster/database", ClusterServiceGrpc.getUpdateDatabaseMethod()),
                ask("/v1/cluster/plan", ClusterServiceGrpc.getPlanLayoutMethod()),
                post("/v1/cluster/rebalance", ClusterServiceGrpc.getRebalanceMethod()),
                post("/v1/cluster/replicas", ClusterServiceGrpc.getSetReplicasMethod()),
                post("/v1/cluster/member", ClusterServiceGrpc.getUpdateMemberMethod()),
                post("/v1/cluster/moves", ClusterServiceGrpc.getControlMovesMethod()),
                post("/v1/cluster/leave", ClusterServiceGrpc.getDecommissionMethod()),
                post("/v1/cluster/remove", ClusterServiceGrpc.getRemoveMemberMethod()),
                post("/v1/cluster/remove-zone", ClusterServiceGrpc.getRemoveZoneMethod()),
                post("/v1/cluster/give-up", ClusterServiceGrpc.getGiveUpRegionMethod()),
                ask("/v1/cluster/converge", ReplicationServiceGrpc.getConvergeMethod()),
                get("/v1/demo", DemoServiceGrpc.getGetDemoMethod()),
                post("/v1/demo", DemoServiceGrpc.getControlDemoMethod()));
    }

    private static List<ApiRoute<?, ?>> security() {
        return List.of(
                get("/v1/whoami", SecurityServiceGrpc.getWhoAmIMethod()),
                get("/v1/security", SecurityServiceGrpc.getGetStatusMethod()),
                get("/v1/security/policy", SecurityServiceGrpc.getGetPolicyMethod()),
                post("/v1/security/policy", SecurityServiceGrpc.getUpdatePolicyMethod()));
    }

    private static <Q extends Message, R extends Message> ApiRoute<Q, R> get(String path, MethodDescriptor<Q, R> rpc) {
        return route(HttpMethod.GET, path, rpc, true);
    }

    private static <Q extends Message, R extends Message> ApiRoute<Q, R> delete(
            String path, MethodDescriptor<Q, R> rpc) {
        return route(HttpMethod.DELETE, path, rpc, false);
    }

    private static <Q extends Message, R extends Message> ApiRoute<Q, R> post(String path, MethodDescriptor<Q, R> rpc) {
        return route(HttpMethod.POST, path, rpc, false);
    }

    /** A read whose request does not fit into a query. */
    private static <Q extends Message, R extends Message> ApiRoute<Q, R> ask(String path, MethodDescriptor<Q, R> rpc) {
        return route(HttpMethod.POST, path, rpc, true);
    }

    private static <Q extends Message, R extends Message> ApiRoute<Q, R> route(
            HttpMethod method, String path, MethodDescriptor<Q, R> rpc, boolean isRead) {
        return new ApiRoute<>(
                method,
                path,
                rpc,
                ApiRoute.Format.JSON,
                method.equals(HttpMethod.POST)
                        ? List.of()
                        : QueryFields.of(ApiRoute.schemaOf(rpc).getInputType()),
                isRead,
                new ApiRoute.Mapping<>(
                        (_, request) -> request, (_, answer) -> MessageJson.response(HttpResponseStatus.OK, answer)));
    }

    /**
     * A client that connects again repeats its request, with the last token. A group goes on where it has committed.
     */
    private static ApiRoute<WatchRequest, WatchResponse> watch(ApiRoute<WatchRequest, WatchResponse> plain) {
        BiFunction<ApiRequest, WatchRequest, WatchRequest> resumed = (request, watch) -> {
            String token = request.headers().get("Last-Event-ID", "");
            return token.isEmpty() || watch.hasGroup()
                    ? watch
                    : watch.toBuilder().setToken(token).build();
        };
        return new ApiRoute<>(
                plain.method(),
                plain.path(),
                plain.rpc(),
                plain.format(),
                // Joining a group is stored, and a page of another site can send a GET that nothing marks.
                plain.parameters().stream()
                        .filter(field -> !field.getName().equals("group"))
                        .toList(),
                true,
                new ApiRoute.Mapping<>(resumed, plain.mapping().response()));
    }
}
