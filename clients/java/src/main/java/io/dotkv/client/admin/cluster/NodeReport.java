package io.dotkv.client.admin.cluster;

import java.util.Optional;

/**
 * One member, and what it says of itself.
 *
 * @param node its name
 * @param address where it has answered, or was looked for
 * @param isUp true if it has answered, and false if nothing listens at its address. Otherwise the address may mean
 *     nothing where this program runs, and it is up if all endpoints that have answered see it alive.
 * @param view the cluster as it sees it; empty if it has not answered
 * @param storage what its storage says; empty if that has not answered
 * @param lag what it lacks; empty if it holds no partitions, or no other storage has answered
 */
public record NodeReport(
        String node,
        String address,
        boolean isUp,
        Optional<ClusterInfo> view,
        Optional<StorageReport> storage,
        Optional<NodeLag> lag) {}
