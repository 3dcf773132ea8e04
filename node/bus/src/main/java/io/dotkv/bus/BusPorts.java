package io.dotkv.bus;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.Scheduler;
import io.grpc.Channel;
import java.util.function.BiFunction;

/**
 * What the bus uses of its process.
 *
 * @param scheduler runs its timers, and the links
 * @param channels gives the channel to a member at an address
 */
public record BusPorts(NodeId self, Clock clock, Scheduler scheduler, BiFunction<NodeId, String, Channel> channels) {}
