package io.dotkv.client.feeds;

import java.time.Duration;

/**
 * What a watch has not delivered yet, in partitions.
 *
 * @param behind those with further changes, stalled ones included
 * @param unavailable those without a majority that the node can reach, or with a new serving replica; their changes can
 *     be delayed
 * @param stalled those that hold events back, because the serving replica lacks earlier ones
 * @param stalledFor how long the consumer has waited since the last batch without stalled partitions
 */
public record WatchLag(int behind, int unavailable, int stalled, Duration stalledFor) {}
