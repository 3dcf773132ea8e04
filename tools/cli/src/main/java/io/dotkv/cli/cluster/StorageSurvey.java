package io.dotkv.cli.cluster;

import com.google.common.collect.Maps;
import io.dotkv.client.internal.ClusterSurvey;
import io.dotkv.proto.cluster.v1.Addresses;
import io.dotkv.proto.cluster.v1.PartitionReplicas;
import io.dotkv.proto.storage.v1.GetUsageRequest;
import io.dotkv.proto.storage.v1.GetUsageResponse;
import io.dotkv.proto.storage.v1.PartitionUsage;
import io.dotkv.proto.storage.v1.StorageServiceGrpc;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The sizes of partitions at each node, as far as the nodes can be reached from here.
 *
 * @param byNode by the name of the node
 */
record StorageSurvey(Map<String, NodeSizes> byNode) {
    /** The sizes at one node, with its partitions by number. */
    record NodeSizes(GetUsageResponse usage, Map<Integer, PartitionUsage> partitions) {
        static NodeSizes of(GetUsageResponse usage) {
            return new NodeSizes(usage, Maps.uniqueIndex(usage.getPartitionsList(), PartitionUsage::getPartition));
        }

        /** Its replica of a partition; an empty one if it has none. */
        PartitionUsage replicaOf(PartitionReplicas move) {
            return partitions.getOrDefault(move.getPartition(), PartitionUsage.getDefaultInstance());
        }
    }

    static StorageSurvey ask(ClusterSurvey cluster) {
        Map<String, NodeSizes> byNode = new TreeMap<>();
        cluster.askMembers(
                        Addresses::getStorage,
                        StorageServiceGrpc.getGetUsageMethod(),
                        GetUsageRequest.getDefaultInstance())
                .forEach((node, usage) -> byNode.put(node, NodeSizes.of(usage)));
        return new StorageSurvey(byNode);
    }

    /** The sizes at a node. One that has not answered is taken to have no data, and any space. */
    NodeSizes at(String node) {
        return byNode.getOrDefault(node, NodeSizes.of(GetUsageResponse.getDefaultInstance()));
    }

    /** About how many bytes a partition has: as many as at the previous replica that has the most of it. */
    long sizeOf(PartitionReplicas move) {
        return move.getPreviousList().stream()
                .mapToLong(node -> at(node).replicaOf(move).getBytes())
                .max()
                .orElse(0);
    }

    /** About how many keys so many partitions have. */
    long keysIn(int partitions) {
        return Math.round(partitions
                * byNode.values().stream()
                        .mapToDouble(sizes -> sizes.usage.getKeysPerPartition())
                        .filter(keys -> keys > 0)
                        .average()
                        .orElse(0));
    }

    /**
     * The bytes of a new replica, up to those of an older one: the engine counts copied rows twice until it compacts.
     */
    long copiedOf(PartitionUsage replica) {
        return Math.min(
                replica.getBytes(),
                byNode.values().stream()
                        .flatMap(sizes -> Stream.ofNullable(sizes.partitions.get(replica.getPartition())))
                        .filter(other -> other.getMadeUnder() < replica.getMadeUnder())
                        .mapToLong(PartitionUsage::getBytes)
                        .max()
                        .orElse(Long.MAX_VALUE));
    }
}
