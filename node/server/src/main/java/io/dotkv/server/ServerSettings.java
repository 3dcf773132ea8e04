package io.dotkv.server;

import io.dotkv.kernel.ClientMemory;
import io.dotkv.server.limits.MemoryPlan;
import java.net.SocketAddress;
import java.util.function.LongSupplier;

/**
 * The settings of a {@link NodeServer}.
 *
 * @param address where it listens
 * @param compression of answers to callers that compress
 * @param memory its shares limit connections, requests that come in, and answers that have not gone out
 * @param ofClients where large requests and replies wait for their room
 * @param callNanos how long the current call of a client may take, by its deadline and those of this node
 */
public record ServerSettings(
        SocketAddress address,
        WireCompression compression,
        MemoryPlan memory,
        ClientMemory ofClients,
        LongSupplier callNanos) {}
