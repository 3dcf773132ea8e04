package io.dotkv.replication.link.grpc;

import io.dotkv.cluster.api.Member;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.LinkMessage;
import io.dotkv.replication.api.LinkTransport;
import io.grpc.Channel;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;

/** Carries messages to other replication layers, on one {@link LinkStream} for each. Any thread. */
public final class GrpcLinkTransport implements LinkTransport {

    /** A stream without messages for so long leads to a node that has departed, or that has another address. */
    private static final long UNUSED_NANOS = 10_000_000_000L;

    private final BiFunction<NodeId, String, Channel> channels;
    private final Scheduler scheduler;
    private final Clock clock;
    private final long maxBytes;
    private final Map<Target, LinkStream> streams = new ConcurrentHashMap<>();

    private record Target(NodeId node, String address) {}

    /**
     * @param channels gives the channel to a member at an address
     * @param scheduler compresses and sends, which can take a while for a large value
     * @param maxBytes how many bytes of deltas may wait for one stream
     */
    public GrpcLinkTransport(
            BiFunction<NodeId, String, Channel> channels, Scheduler scheduler, Clock clock, long maxBytes) {
        this.channels = channels;
        this.scheduler = scheduler;
        this.clock = clock;
        this.maxBytes = maxBytes;
    }

    @Override
    public void send(NodeId from, Member to, LinkMessage message) {
        to.addresses()
                .replication()
                .ifPresent(
                        address -> streams.computeIfAbsent(new Target(to.node(), address), target -> open(from, target))
                                .send(message));
    }

    private LinkStream open(NodeId from, Target target) {
        LinkStream stream =
                new LinkStream(from.name(), channels.apply(target.node, target.address), scheduler, clock, maxBytes);
        scheduler.schedule(() -> closeIfUnused(target, stream), UNUSED_NANOS);
        return stream;
    }

    private void closeIfUnused(Target target, LinkStream stream) {
        if (stream.unusedForNanos() < UNUSED_NANOS) {
            scheduler.schedule(() -> closeIfUnused(target, stream), UNUSED_NANOS);
        } else {
            streams.remove(target, stream);
            stream.cancel("the stream is not used any more");
        }
    }
}
