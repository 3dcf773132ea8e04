package io.dotkv.server.pause;

import io.dotkv.kernel.ports.Clock;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.EventExecutor;
import java.net.SocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The connections of a server, found by the address of the client. Each listens to the frames of HTTP/2 for the answers
 * to the pings that {@link PausableConnection} sends. The transport offers no other way to them than its negotiator of
 * protocols.
 */
public final class WatchedConnections implements InternalProtocolNegotiator.ProtocolNegotiator {
    /** Tells the pings from those of the transport. */
    private static final long MARK = 0x646f746b_00000000L;

    private final InternalProtocolNegotiator.ProtocolNegotiator plaintext =
            InternalProtocolNegotiators.serverPlaintext();
    private final Map<SocketAddress, Entry> connections = new ConcurrentHashMap<>();
    private final ProcessPauses pauses;
    private final Clock clock;
    private final Consumer<Http2ConnectionHandler> onNew;

    private record Entry(PausableConnection connection, EventExecutor loop) {}

    /** @param onNew may add further listeners to each connection */
    public WatchedConnections(ProcessPauses pauses, Clock clock, Consumer<Http2ConnectionHandler> onNew) {
        this.onNew = onNew;
        this.pauses = pauses;
        this.clock = clock;
    }

    @Nullable
    PausableConnection of(SocketAddress client) {
        Entry entry = connections.get(client);
        return entry == null ? null : entry.connection;
    }

    /** Pings all clients after a pause. Otherwise the next message of an idle one would count as sent during it. */
    public void checkAll() {
        for (Entry entry : connections.values()) {
            if (!entry.loop.isShuttingDown()) {
                entry.loop.execute(entry.connection::check);
            }
        }
    }

    @Override
    public AsciiString scheme() {
        return plaintext.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler http2) {
        http2.decoder().frameListener(new Listener(http2, http2.decoder().frameListener()));
        onNew.accept(http2);
        return plaintext.newHandler(http2);
    }

    @Override
    public void close() {
        plaintext.close();
    }

    /** Makes the connection known at its first frame, and takes the answers to its pings. */
    private final class Listener extends Http2FrameListenerDecorator {
        private final GrpcHttp2ConnectionHandler http2;
        private @Nullable PausableConnection connection;

        Listener(GrpcHttp2ConnectionHandler http2, Http2FrameListener transport) {
            super(transport);
            this.http2 = http2;
        }

        @Override
        public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) throws Http2Exception {
            if (connection == null) {
                PausableConnection made = new PausableConnection(pauses, clock, number -> ping(context, number));
                connection = made;
                SocketAddress client = context.channel().remoteAddress();
                if (client != null) {
                    Entry entry = new Entry(made, context.executor());
                    connections.put(client, entry);
                    var _ = context.channel().closeFuture().addListener(closed -> connections.remove(client, entry));
                }
                context.executor().execute(made::check);
            }
            super.onSettingsRead(context, settings);
        }

        private void ping(ChannelHandlerContext context, long number) {
            var _ = http2.encoder().writePing(context, false, MARK | (number & 0xffff_ffffL), context.newPromise());
            context.flush();
        }

        @Override
        public void onPingAckRead(ChannelHandlerContext context, long data) throws Http2Exception {
            PausableConnection asking = connection;
            if (asking != null && (data & 0xffff_ffff_0000_0000L) == MARK) {
                asking.answered(data & 0xffff_ffffL);
            } else {
                super.onPingAckRead(context, data);
            }
        }
    }
}
