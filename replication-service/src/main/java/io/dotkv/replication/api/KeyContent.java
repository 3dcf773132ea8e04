package io.dotkv.replication.api;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.types.Content;
import java.util.List;

/**
 * Everything under a key, from as many replicas as the level asked for.
 *
 * @param content empty when the key was never written or is deleted
 * @param answeredBy the replicas whose answers were joined
 */
public record KeyContent(Content content, List<NodeId> answeredBy) {}
