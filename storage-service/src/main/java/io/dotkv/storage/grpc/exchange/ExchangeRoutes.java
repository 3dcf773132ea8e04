package io.dotkv.storage.grpc.exchange;

import io.dotkv.storage.api.Partitioning;
import io.grpc.Channel;
import java.util.List;
import java.util.function.Supplier;

/**
 * The connections over which a client reaches one storage. Each carries one stream.
 *
 * @param connections at least one. The first also carries all calls outside the streams
 * @param partitioning that of the cluster, by which the calls are divided among the streams
 * @param hasBatchStream whether the first connection carries a further stream, for the calls that decide batches
 */
public record ExchangeRoutes(List<Route> connections, Supplier<Partitioning> partitioning, boolean hasBatchStream) {
    private static final int MAX_STREAMS = 4;

    /** @param ports whose sender is the event loop of the channel */
    public record Route(Channel channel, ExchangePorts ports) {}

    /** One stream for all calls. */
    public static ExchangeRoutes of(Channel channel, ExchangePorts ports) {
        return new ExchangeRoutes(List.of(new Route(channel, ports)), () -> new Partitioning(1), false);
    }

    /** How many streams to each peer give each event loop about one, when as many come in as go out. */
    public static int streams(int loops, int peers) {
        return Math.clamp(loops / (2L * Math.max(1, peers)), 1, MAX_STREAMS);
    }
}
