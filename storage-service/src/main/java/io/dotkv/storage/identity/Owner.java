package io.dotkv.storage.identity;

import io.dotkv.storage.api.Assignment;

/**
 * The node that a storage works for.
 *
 * @param clusterId the cluster
 * @param node the name of the node
 * @param number its number in dots
 */
public record Owner(String clusterId, String node, int number) {
    public static Owner of(Assignment assignment) {
        return new Owner(assignment.clusterId(), assignment.node().name(), assignment.nodeNumber());
    }

    @Override
    public String toString() {
        return "node " + node + " (number " + number + ") of cluster " + clusterId;
    }
}
