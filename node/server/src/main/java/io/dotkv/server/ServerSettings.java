package io.dotkv.server;

import io.dotkv.kernel.ClientMemory;
import io.dotkv.server.limits.MemoryPlan;
import java.net.SocketAddress;

/**
 * The settings of a {@link NodeServer}.
 *
 * @param address where it listens
 * @param compression of answers to callers that compress
 * @param memory its shares limit connections, requests that come in, and answers that have not gone out
 * @param ofClients where large requests and replies wait for their room
 */
public record ServerSettings(
        SocketAddress address, WireCompression compression, MemoryPlan memory, ClientMemory ofClients) {}
