package io.dotkv.client.admin.cluster;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.dotkv.client.admin.storage.StoredRow;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.internal.Call;
import io.dotkv.client.internal.ClusterSurvey;
import io.dotkv.client.internal.KeyPartitions;
import io.dotkv.client.internal.Messages;
import io.dotkv.proto.cluster.v1.Addresses;
import io.dotkv.proto.cluster.v1.GetClusterResponse;
import io.dotkv.proto.cluster.v1.GetLayoutResponse;
import io.dotkv.proto.storage.v1.ActorDots;
import io.dotkv.proto.storage.v1.DotSet;
import io.dotkv.proto.storage.v1.GetClocksRequest;
import io.dotkv.proto.storage.v1.GetClocksResponse;
import io.dotkv.proto.storage.v1.PartitionClock;
import io.dotkv.proto.storage.v1.StorageServiceGrpc;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Which writes the replicas on some nodes had at one time, see {@link ClusterAdmin#clocks}. Immutable. */
public final class ReplicaClocks {
    /** Replaces the field partitions, so that a release without rules refuses the text. */
    private static final String WITH_RULES = "partitions_with_rules";

    private final String clusterId;
    private final KeyPartitions partitions;
    private final SortedMap<String, GetClocksResponse> byNode;
    private final Map<Integer, List<DotSet>> byPartition = new HashMap<>();

    ReplicaClocks(String clusterId, KeyPartitions partitions, SortedMap<String, GetClocksResponse> byNode) {
        this.clusterId = clusterId;
        this.partitions = partitions;
        this.byNode = byNode;
        for (GetClocksResponse ofNode : byNode.values()) {
            for (PartitionClock clock : ofNode.getClocksList()) {
                byPartition
                        .computeIfAbsent(clock.getPartition(), first -> new ArrayList<>())
                        .add(clock.getClock());
            }
        }
    }

    static CompletableFuture<ReplicaClocks> of(ClusterSurvey survey) {
        GetClusterResponse cluster = survey.views().stream()
                .map(ClusterSurvey.View::cluster)
                .max(Comparator.comparingInt(GetClusterResponse::getPartitions))
                .orElseThrow();
        CompletableFuture<List<String>> rules = survey.inCluster()
                .map(node ->
                        node.call(MoveSurvey.LAYOUT).<List<String>>thenApply(GetLayoutResponse::getPartitionByList))
                .orElseGet(() -> CompletableFuture.completedFuture(List.of()));
        return survey.askMembers(
                        Addresses::getStorage,
                        Call.read(StorageServiceGrpc.getGetClocksMethod(), GetClocksRequest.getDefaultInstance()))
                .thenCombine(
                        rules,
                        (answers, known) -> new ReplicaClocks(
                                cluster.getClusterId(), new KeyPartitions(cluster.getPartitions(), known), answers));
    }

    /** The cluster that the nodes belong to. */
    public String clusterId() {
        return clusterId;
    }

    /** The nodes that have told their clocks, in order of name. */
    public List<String> nodes() {
        return List.copyOf(byNode.keySet());
    }

    /** Those of the nodes that have a replica without a vote, which may lack acknowledged writes. */
    public List<String> catchingUp() {
        return byNode.entrySet().stream()
                .filter(node -> node.getValue().getClocksList().stream().anyMatch(clock -> !clock.getVoting()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The same without the clocks of some nodes. */
    public ReplicaClocks without(List<String> nodes) {
        SortedMap<String, GetClocksResponse> rest = new TreeMap<>(byNode);
        rest.keySet().removeIf(nodes::contains);
        return new ReplicaClocks(clusterId, partitions, rest);
    }

    /** The same with the rules of these databases, which the text of an older release lacks. */
    public ReplicaClocks partitionedAs(List<DatabaseInfo> databases) {
        return new ReplicaClocks(
                clusterId,
                new KeyPartitions(
                        partitions.partitions(),
                        databases.stream().map(DatabaseInfo::partitionBy).toList()),
                byNode);
    }

    /** Whether any of the replicas had the write of a leaf of this key, or of an element of its collection. */
    public boolean contains(Bytes key, StoredRow.Leaf leaf) {
        return byPartition.getOrDefault(partitions.of(Messages.of(key)), List.of()).stream()
                .anyMatch(clock -> contains(clock, leaf));
    }

    private static boolean contains(DotSet clock, StoredRow.Leaf leaf) {
        return clock.getFloorsList().stream()
                        .anyMatch(floor -> floor.getNode() == leaf.node() && leaf.boot() < floor.getBoot())
                || clock.getActorsList().stream()
                        .anyMatch(dots -> dots.getNode() == leaf.node()
                                && dots.getBoot() == leaf.boot()
                                && contains(dots, leaf.counter()));
    }

    /** Runs of counters that are in the set alternate with runs that are not. */
    private static boolean contains(ActorDots dots, long counter) {
        long last = 0;
        for (int run = 0; run < dots.getRunsCount(); run++) {
            last += dots.getRuns(run);
            if (counter <= last) {
                return run % 2 == 0;
            }
        }
        return false;
    }

    /** The text that {@link #parse} reads. */
    public String toJson() {
        JsonObject nodes = new JsonObject();
        byNode.forEach((node, clocks) -> {
            try {
                nodes.add(node, JsonParser.parseString(JsonFormat.printer().print(clocks)));
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException("clocks have no field that cannot be printed", e);
            }
        });
        JsonObject all = new JsonObject();
        all.addProperty("cluster_id", clusterId);
        if (partitions.rules().isEmpty()) {
            all.addProperty("partitions", partitions.partitions());
        } else {
            all.addProperty(WITH_RULES, partitions.partitions());
            all.addProperty("partition_by", String.join(",", partitions.rules()));
        }
        all.add("nodes", nodes);
        return all.toString();
    }

    /**
     * Reads what {@link #toJson} has written.
     *
     * @throws IllegalArgumentException if the text is something else
     */
    public static ReplicaClocks parse(String json) {
        try {
            JsonObject all = JsonParser.parseString(json).getAsJsonObject();
            List<String> rules = all.has("partition_by")
                    ? List.of(all.get("partition_by").getAsString().split(",", -1))
                    : List.of();
            String count = rules.isEmpty() ? "partitions" : WITH_RULES;
            if (!all.has("cluster_id") || !all.has(count) || !all.has("nodes")) {
                throw new IllegalArgumentException("it lacks one of the fields cluster_id, partitions and nodes");
            }
            SortedMap<String, GetClocksResponse> byNode = new TreeMap<>();
            JsonObject nodes = all.get("nodes").getAsJsonObject();
            for (String node : nodes.keySet()) {
                GetClocksResponse.Builder clocks = GetClocksResponse.newBuilder();
                JsonFormat.parser()
                        .ignoringUnknownFields()
                        .merge(nodes.get(node).toString(), clocks);
                byNode.put(node, clocks.build());
            }
            return new ReplicaClocks(
                    all.get("cluster_id").getAsString(),
                    new KeyPartitions(all.get(count).getAsInt(), rules),
                    byNode);
        } catch (JsonParseException
                | IllegalStateException
                | UnsupportedOperationException
                | InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("it is not a JSON object with clocks", e);
        }
    }
}
