/**
 * The <i>shard port</i>, on which clients in cluster mode are sent to the home of each hash slot.
 * {@link io.dotkv.redis.shard.LocalShard} announces this node's {@code ShardOffer} on an {@code OfferBoard}, and makes
 * a {@code SlotMap} of all offers. A {@link io.dotkv.redis.shard.ShardClient} applies that to one connection. See
 * {@code docs/internals/decisions/0219-cluster-clients-go-to-the-home.md}.
 */
@NullMarked
package io.dotkv.redis.shard;

import org.jspecify.annotations.NullMarked;
