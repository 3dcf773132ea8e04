/**
 * The surface of the gossip layer. {@link Gossip} is its interface. It sends {@link GossipExchange}s of rumours to
 * {@link Peer}s through the port {@link GossipTransport}, and receives {@link GossipExchangeAnswer}s. It is made with
 * {@link GossipSettings} and {@link GossipPorts}.
 */
@NullMarked
package io.dotkv.gossip.api;

import org.jspecify.annotations.NullMarked;
