package io.dotkv.cluster.api;

/**
 * The state and the counters of a local cluster layer.
 *
 * @param localHealth the score of Lifeguard; 0 for a healthy node
 * @param rounds ballots of the register that this node has begun since its start
 * @param failedRounds those of them that were outbid or timed out
 */
public record ClusterStatistics(ClusterView view, int localHealth, long rounds, long failedRounds) {}
