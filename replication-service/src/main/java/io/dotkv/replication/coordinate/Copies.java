package io.dotkv.replication.coordinate;

import io.dotkv.kernel.NodeId;
import java.util.List;

/**
 * Who has a write that has reached its level.
 *
 * @param replicas those that have confirmed the write
 * @param fallbacks those that keep the write for other replicas
 */
public record Copies(List<NodeId> replicas, List<NodeId> fallbacks) {}
