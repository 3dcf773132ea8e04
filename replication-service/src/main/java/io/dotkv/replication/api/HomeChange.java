package io.dotkv.replication.api;

import com.google.common.collect.ImmutableSortedSet;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;

/**
 * Some partitions have got another home.
 *
 * @param wallMillis when a coordinator saw the new home
 * @param isHandover whether the former home has taken part
 * @param waitedMillis for how long the coordinator had found no home
 */
public record HomeChange(
        long wallMillis,
        NodeId from,
        NodeId to,
        boolean isHandover,
        long waitedMillis,
        ImmutableSortedSet<PartitionId> partitions) {}
