/**
 * What a node tells Sentinel clients. {@link io.dotkv.redis.sentinel.MasterOrder} ranks the members of the region, and
 * {@link io.dotkv.redis.sentinel.MasterChoice} names the first of them that can serve, by the
 * {@link io.dotkv.redis.sentinel.HeardOffers}. {@link io.dotkv.redis.sentinel.MasterNames} has the names under which a
 * change is announced.
 */
@NullMarked
package io.dotkv.redis.sentinel;

import org.jspecify.annotations.NullMarked;
