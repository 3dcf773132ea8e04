/**
 * What clients in cluster mode are told. A {@link io.dotkv.redis.cluster.ClusterShard} is a primary with a
 * {@link io.dotkv.redis.cluster.SlotSet} and replicas, and {@link io.dotkv.redis.cluster.ShardReplies} has the formats.
 */
@NullMarked
package io.dotkv.redis.cluster;

import org.jspecify.annotations.NullMarked;
