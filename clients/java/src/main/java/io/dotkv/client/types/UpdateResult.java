package io.dotkv.client.types;

import java.util.List;

/**
 * The answer to a change of data types.
 *
 * @param acknowledgedBy the names of the nodes that had stored the change when it was acknowledged
 * @param fallbacks with a sloppy quorum, the nodes that keep the change for replicas that could not be reached
 * @param requestId the id of the write
 */
public record UpdateResult(List<String> acknowledgedBy, List<String> fallbacks, String requestId) {}
