/**
 * The members of a cluster, its layout, and the state of its replicas. Start at
 * {@link io.dotkv.client.admin.cluster.ClusterAdmin}.
 *
 * <p>{@code ClusterInfo} and {@code PartitionLayout} are the answers of one node. {@code ClusterStatus},
 * {@code MovePlan} and {@code MoveStatus} come from a survey of all members, and hold the conclusions from it.
 * {@code HealthVerdict} judges the health, also for the nodes.
 */
@NullMarked
package io.dotkv.client.admin.cluster;

import org.jspecify.annotations.NullMarked;
