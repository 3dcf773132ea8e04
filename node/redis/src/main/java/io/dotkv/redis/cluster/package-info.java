/**
 * What clients in cluster mode are told. A {@link io.dotkv.redis.cluster.ClusterShard} shows the nodes of a region as
 * one primary with all {@link io.dotkv.redis.cluster.RedisSlots}, and its replicas. Slots place no data in DotKV.
 */
@NullMarked
package io.dotkv.redis.cluster;

import org.jspecify.annotations.NullMarked;
