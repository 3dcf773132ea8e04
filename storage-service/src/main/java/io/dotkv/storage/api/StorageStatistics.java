package io.dotkv.storage.api;

import java.util.List;
import java.util.Map;

/**
 * The queues and refusals of a local storage.
 *
 * @param shardQueues how many tasks wait for each shard
 * @param readQueue how many reads wait for a reader
 * @param refusals how many calls its replicas have refused since the start
 * @param expiredRows from how many rows its present replicas have removed expired values
 * @param expiryLagMillis for how long a removal has been due at most
 * @param jobDelayNanos how late the last step of each background job began, or its next step is; the most of any shard
 */
public record StorageStatistics(
        List<Integer> shardQueues,
        int readQueue,
        Map<Refusal.Reason, Long> refusals,
        long expiredRows,
        long expiryLagMillis,
        Map<JobKind, Long> jobDelayNanos) {}
