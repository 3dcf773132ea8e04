/**
 * Messages between the clients of all nodes. A listener subscribes to a {@link io.dotkv.bus.Topic} at the {@link
 * io.dotkv.bus.Bus} of its node. That node has a {@code BusLink} to each other member, over which it tells its
 * interests. At the other end a {@code BusSession} keeps them, and sends back what is published there and matches. So
 * every node knows all subscriptions, and a message takes one hop, only to nodes that want it.
 *
 * <p>Nothing is stored or repeated. The package checks no roles.
 */
@NullMarked
package io.dotkv.bus;

import org.jspecify.annotations.NullMarked;
