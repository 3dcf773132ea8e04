/**
 * Publish and subscribe for Redis clients, on the {@link io.dotkv.bus.Bus}.
 * {@link io.dotkv.redis.pubsub.PubSubCommands} adds the commands. The subscriptions of a connection are its
 * {@code Subscriber}, whose {@code Inbox} brings messages to its thread. {@code ChannelAccess} says who may see what.
 *
 * <p>{@link io.dotkv.redis.pubsub.KeyspaceEvents} publishes what the commands of this node's clients have changed,
 * under the event names of Valkey, and {@link io.dotkv.redis.pubsub.ExpiryEvents} what has expired in its
 * storage.
 */
@NullMarked
package io.dotkv.redis.pubsub;

import org.jspecify.annotations.NullMarked;
