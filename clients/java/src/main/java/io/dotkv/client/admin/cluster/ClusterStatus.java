package io.dotkv.client.admin.cluster;

import java.util.List;
import java.util.Optional;

/**
 * What the endpoints and the members say of a cluster, and what follows from it.
 *
 * @param availability what the cluster can serve; empty while it forms
 * @param nodes all members, in order of name
 * @param departed the nodes that are no longer members, in order of name
 * @param moves the layout and its moves. While the cluster forms, the layout has no partitions.
 * @param mismatches the addresses of members at which other nodes answer
 * @param views the cluster as each endpoint that has answered sees it; at least one
 */
public record ClusterStatus(
        Optional<Availability> availability,
        List<NodeReport> nodes,
        List<DepartedNode> departed,
        MoveStatus moves,
        List<ClusterInfo.Mismatch> mismatches,
        List<ClusterInfo> views) {
    /** Whether the cluster has formed, and every partition has a majority of its replicas. */
    public boolean serves() {
        return availability.map(Availability::serves).orElse(false);
    }

    /** Whether the cluster has formed, and every partition has all its replicas. One node can then be stopped. */
    public boolean isWhole() {
        return availability.map(Availability::isWhole).orElse(false);
    }

    /** Whether the nodes write different formats, as during an upgrade. New features must wait for its end. */
    public boolean isMixed() {
        return nodes.stream()
                        .flatMap(node -> node.storage().stream())
                        .mapToInt(StorageReport::format)
                        .distinct()
                        .count()
                > 1;
    }
}
