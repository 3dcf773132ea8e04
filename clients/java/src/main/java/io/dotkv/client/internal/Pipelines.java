package io.dotkv.client.internal;

import com.google.protobuf.Message;
import io.dotkv.client.call.Endpoint;
import io.grpc.Channel;
import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The pipelines of a client: one for each service and node, opened at its first call and again after a break.
 *
 * <p>Threading: the I/O thread. Calls from other threads are not taken.
 */
final class Pipelines {
    /** A larger request would hold up those behind it, and one that the node finds too large would end the stream. */
    private static final int MAX_REQUEST_BYTES = 64 << 10;

    private record Target(PipelineProtocol<?, ?> protocol, Endpoint endpoint) {}

    private final List<PipelineProtocol<?, ?>> protocols;
    private final Function<Endpoint, Channel> channels;
    private final EventLoop loop;
    private final Map<Target, PipelineStream<?, ?>> streams = new HashMap<>();

    Pipelines(Function<Endpoint, Channel> channels, EventLoop loop, boolean isEnabled) {
        this.protocols = isEnabled ? List.of(new KeyPipeline(), new StrictPipeline()) : List.of();
        this.channels = channels;
        this.loop = loop;
    }

    /** Sends a call if a pipeline takes it. The future fails with {@link CallFailed}. */
    <Q extends Message, R> Optional<CompletableFuture<R>> offer(Call<Q, R> call, Endpoint endpoint, long timeoutNanos) {
        if (!loop.inEventLoop() || call.request().getSerializedSize() > MAX_REQUEST_BYTES) {
            return Optional.empty();
        }
        for (PipelineProtocol<?, ?> protocol : protocols) {
            if (protocol.carries(call.request())) {
                Target target = new Target(protocol, endpoint);
                PipelineStream<?, ?> stream = streams.get(target);
                if (stream == null || stream.isOver()) {
                    streams.values().removeIf(PipelineStream::isOver);
                    stream = new PipelineStream<>(protocol, endpoint, channels.apply(endpoint), loop);
                    streams.put(target, stream);
                }
                return stream.isRefused() ? Optional.empty() : Optional.of(stream.send(call, timeoutNanos));
            }
        }
        return Optional.empty();
    }
}
