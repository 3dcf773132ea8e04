package io.dotkv.client.admin.cluster;

/**
 * A member that was told to leave, or to stay after all.
 *
 * @param node its name
 * @param number its number, under which {@link ClusterInfo#departed()} lists it when it has left
 * @param partitions how many partitions it holds
 */
public record LeavingNode(String node, int number, int partitions) {}
