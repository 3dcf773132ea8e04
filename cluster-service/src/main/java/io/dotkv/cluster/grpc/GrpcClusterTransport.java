package io.dotkv.cluster.grpc;

import io.dotkv.cluster.api.ClusterPeer;
import io.dotkv.cluster.api.ClusterTransport;
import io.dotkv.kernel.NodeIdentity;
import io.dotkv.wire.ConnectBackoff;
import io.grpc.Channel;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Connects to the cluster layers of other nodes over gRPC. Any thread.
 *
 * <p>A channel that waits before it connects again is told to try at once, see {@link ConnectBackoff}.
 */
public final class GrpcClusterTransport implements ClusterTransport {
    private final BiFunction<NodeIdentity, String, Channel> channels;
    private final Function<String, CompletionStage<List<String>>> resolver;

    /**
     * @param channels gives the channel to a node at a {@code host:port}; the launcher owns and closes it
     * @param resolver does what {@link #resolve} promises
     */
    public GrpcClusterTransport(
            BiFunction<NodeIdentity, String, Channel> channels,
            Function<String, CompletionStage<List<String>>> resolver) {
        this.channels = channels;
        this.resolver = resolver;
    }

    @Override
    public ClusterPeer at(NodeIdentity meant, String address, long timeoutNanos) {
        Channel channel = channels.apply(meant, address);
        ConnectBackoff.reset(channel);
        return new GrpcClusterPeer(channel, timeoutNanos);
    }

    @Override
    public CompletionStage<List<String>> resolve(String seed) {
        return resolver.apply(seed);
    }
}
