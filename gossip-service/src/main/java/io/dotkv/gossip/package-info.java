/**
 * The gossip layer, a general epidemic broadcast.
 *
 * <p>Other modules use these types only, in the order in which a publication travels: {@link io.dotkv.gossip.Gossip}
 * is the layer, and {@link io.dotkv.gossip.LocalGossip} its local form, a shell around the pure {@code Epidemic}. It
 * sends {@link io.dotkv.gossip.GossipExchange}s of {@link io.dotkv.gossip.rumour.Rumour}s, each with its
 * {@link io.dotkv.gossip.rumour.Version}, to {@link io.dotkv.gossip.Peer}s through the port
 * {@link io.dotkv.gossip.GossipTransport}, and receives {@link io.dotkv.gossip.GossipExchangeAnswer}s. The launcher
 * passes {@link io.dotkv.gossip.GossipSettings} and {@link io.dotkv.gossip.GossipPorts} with a
 * {@link io.dotkv.gossip.GenerationStore}, such as {@link io.dotkv.gossip.system.FileGenerationStore}. Over gRPC:
 * {@link io.dotkv.gossip.grpc.GossipGrpcService}, {@link io.dotkv.gossip.grpc.GrpcGossipTransport} and
 * {@link io.dotkv.gossip.grpc.RemoteGossip}. For metrics: {@link io.dotkv.gossip.GossipStatistics}.
 */
@NullMarked
package io.dotkv.gossip;

import org.jspecify.annotations.NullMarked;
