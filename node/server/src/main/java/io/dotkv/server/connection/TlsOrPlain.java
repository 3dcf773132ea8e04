package io.dotkv.server.connection;

import io.dotkv.tls.TlsFiles;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers a TLS handshake, if a connection to a {@link SidePort} begins with one. The protocol is added when that is
 * decided, so it finds the connection encrypted or not for good.
 *
 * <p>Threading: the loop of the connection.
 */
final class TlsOrPlain extends ChannelInboundHandlerAdapter {

    private static final int TLS_HANDSHAKE = 0x16;

    private final OpenConnection connection;
    private final Supplier<SslContext> tls;
    private final TurnedAway turnedAway;
    private final SidePort.Protocol protocol;
    private @Nullable SslContext used;

    TlsOrPlain(OpenConnection connection, Supplier<SslContext> tls, TurnedAway turnedAway, SidePort.Protocol protocol) {
        this.connection = connection;
        this.tls = tls;
        this.turnedAway = turnedAway;
        this.protocol = protocol;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (used != null || !bytes.isReadable()) {
            bytes.release();
        } else if (bytes.getByte(bytes.readerIndex()) == TLS_HANDSHAKE) {
            used = tls.get();
            context.pipeline().addBefore(context.name(), null, used.newHandler(context.alloc()));
            context.pipeline().context(AnonymousThrottle.class).fireChannelRead(bytes);
        } else {
            handOver(context);
            context.fireChannelRead(bytes);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof SslHandshakeCompletionEvent handshake) || used == null) {
            return;
        }
        if (handshake.isSuccess()) {
            SslHandler handler = context.pipeline().get(SslHandler.class);
            connection.encryptedFor(TlsFiles.peerOf(used, handler.engine().getSession()));
            handOver(context);
        } else {
            turnedAway.countHandshake(handshake.cause(), connection.from());
        }
    }

    private void handOver(ChannelHandlerContext context) {
        context.pipeline().replace(this, null, protocol.serve(connection));
    }

    /** A stranger that breaks off is nobody's failure. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        var _ = context.close();
    }
}
