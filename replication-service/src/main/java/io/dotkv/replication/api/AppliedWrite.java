package io.dotkv.replication.api;

import io.dotkv.kernel.Dot;
import io.dotkv.kernel.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * A write that is durable on as many replicas as its level asked for.
 *
 * @param context covers the written value and what it replaced
 * @param replaced how many values it replaced at the coordinating replica
 * @param acknowledgedBy who had stored it durably when it was acknowledged
 * @param dot its event, when it is known
 * @param fallbacks who keeps it for replicas that could not be reached. They counted for the level, so that a later
 *     read may not show it before it has reached these replicas
 */
public record AppliedWrite(
        ContextToken context, int replaced, List<NodeId> acknowledgedBy, Optional<Dot> dot, List<NodeId> fallbacks) {}
