package io.dotkv.client.keys;

import java.util.List;

/**
 * The answer to a delete.
 *
 * @param context covers the delete
 * @param replaced how many values it deleted at the coordinating replica
 * @param acknowledgedBy the names of the nodes that had stored the delete when it was acknowledged
 * @param fallbacks with a sloppy quorum, the nodes that keep the delete for replicas that could not be reached
 * @param requestId the id of the write
 */
public record DeleteResult(
        Context context, int replaced, List<String> acknowledgedBy, List<String> fallbacks, String requestId) {}
