package io.dotkv.storage.shard;

import io.dotkv.storage.Refusal;
import java.util.List;
import java.util.Map;

/**
 * The queues and refusals of a local storage.
 *
 * @param shardQueues how many tasks wait for each shard
 * @param readQueue how many reads wait for a reader
 * @param refusals how many calls its replicas have refused since the start
 */
public record StorageStatistics(List<Integer> shardQueues, int readQueue, Map<Refusal.Reason, Long> refusals) {}
