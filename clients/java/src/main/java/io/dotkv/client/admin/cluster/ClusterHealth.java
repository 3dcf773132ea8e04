package io.dotkv.client.admin.cluster;

/**
 * The health of a cluster, with the answers that it was judged from.
 *
 * @param verdict what the cluster can serve
 * @param status what the endpoints and the members have said
 */
public record ClusterHealth(HealthVerdict verdict, ClusterStatus status) {}
