package io.dotkv.server;

import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import java.util.List;

/**
 * What watches the calls of a server.
 *
 * @param tracers see all calls, also those that are refused
 * @param tracing sees the calls of layers
 */
public record CallObservers(List<ServerStreamTracer.Factory> tracers, List<ServerInterceptor> tracing) {}
