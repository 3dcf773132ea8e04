package io.dotkv.client.keys;

import java.util.List;
import java.util.Optional;

/**
 * The answer to a put. If a condition did not hold, nothing was written, and only {@code current} tells more.
 *
 * @param <V> the type of values
 * @param context covers the written value and all that it replaced
 * @param replaced how many values it replaced at the coordinating replica
 * @param acknowledgedBy the names of the nodes that had stored the write when it was acknowledged
 * @param fallbacks with a sloppy quorum, the nodes that keep the write for replicas that could not be reached
 * @param requestId the id of the write
 * @param conditionFailed whether a condition of the {@link PutOptions} did not hold
 * @param current after a failed condition, the key as it was read then; empty if that read failed, and in a batch if it
 *     has more than 16 KiB
 */
public record PutResult<V>(
        Context context,
        int replaced,
        List<String> acknowledgedBy,
        List<String> fallbacks,
        String requestId,
        boolean conditionFailed,
        Optional<GetResult<V>> current) {}
