package io.dotkv.server;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.MemoryAccount;
import io.dotkv.server.limits.IncomingRequests;
import io.grpc.ServerMethodDefinition;
import java.util.Map;

/**
 * The rpcs of a server, for a protocol that calls them inside the process. They are behind the {@link Guard}, and take
 * and give messages.
 *
 * @param byName by their full names
 * @param incoming counts requests that have arrived in part, with those of gRPC
 * @param unsent counts answers that have not gone out, with those of gRPC
 * @param requests where a large request waits for its room
 */
public record GuardedMethods(
        Map<String, ServerMethodDefinition<?, ?>> byName,
        IncomingRequests incoming,
        ByteBudget unsent,
        MemoryAccount requests) {}
