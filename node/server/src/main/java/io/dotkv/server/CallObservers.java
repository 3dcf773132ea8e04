package io.dotkv.server;

import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import java.util.List;
import java.util.function.Function;

/**
 * What watches the calls of a server.
 *
 * @param tracers see all calls, also those that are refused
 * @param tracing sees the calls of layers
 * @param metrics gives the interceptors of a service for clients by its name, the outermost first
 */
public record CallObservers(
        List<ServerStreamTracer.Factory> tracers,
        List<ServerInterceptor> tracing,
        Function<String, List<ServerInterceptor>> metrics) {}
