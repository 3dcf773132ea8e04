/**
 * Invalidations for clients that keep copies of keys. {@link io.dotkv.redis.tracking.Invalidations} sends the changed
 * keys of each replica over the bus. The {@link io.dotkv.redis.tracking.TrackingTable} of a node finds the connections
 * that have read them, and the {@link io.dotkv.redis.tracking.Tracker} of each connection tells its client between two
 * replies.
 */
@NullMarked
package io.dotkv.redis.tracking;

import org.jspecify.annotations.NullMarked;
