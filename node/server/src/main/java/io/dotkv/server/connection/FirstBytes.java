package io.dotkv.server.connection;

import io.dotkv.server.connection.TurnedAway.Reason;
import io.dotkv.tls.TlsFiles;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the protocol of a connection by its first bytes. A TLS handshake is answered, and then the decrypted bytes
 * decide. The preface of HTTP/2 goes on to the server; HTTP/1 gets handlers in its place; a Redis client gets errors;
 * everything else is closed. Until that is known, what the server writes is held back, and it sees nothing of
 * strangers.
 *
 * <p>Threading: the loop of the connection.
 */
final class FirstBytes extends ChannelDuplexHandler {
    private static final long PATIENCE_SECONDS = 10;
    private static final int MAX_REQUEST_LINE_BYTES = 2048;
    private static final int TLS_HANDSHAKE = 0x16;
    private static final Set<Http2Error> BROKEN = EnumSet.of(
            Http2Error.PROTOCOL_ERROR,
            Http2Error.FLOW_CONTROL_ERROR,
            Http2Error.FRAME_SIZE_ERROR,
            Http2Error.COMPRESSION_ERROR);
    private static final Pattern HTTP_METHOD = Pattern.compile("[A-Z]{1,7}( .*)?", Pattern.DOTALL);

    private final OpenConnection connection;
    private final Optional<Supplier<SslContext>> tls;
    private final HttpHandlers http;
    private final TurnedAway turnedAway;
    private final ByteBuf preface = Http2CodecUtil.connectionPrefaceBuf();
    private final Queue<Object> held = new ArrayDeque<>();
    private ByteBuf seen = Unpooled.EMPTY_BUFFER;
    private boolean decided;
    private @Nullable Encryption encryption;
    private @Nullable StrayRedisClient redis;
    private @Nullable ScheduledFuture<?> patience;

    private record Encryption(SslContext context, SslHandler handler) {}

    FirstBytes(
            OpenConnection connection, Optional<Supplier<SslContext>> tls, HttpHandlers http, TurnedAway turnedAway) {
        this.connection = connection;
        this.tls = tls;
        this.http = http;
        this.turnedAway = turnedAway;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        patience =
                context.executor().schedule(() -> turnAway(context, Reason.SILENT), PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (redis != null) {
            redis.answer(context, (ByteBuf) message);
            return;
        }
        if (decided) {
            ReferenceCountUtil.release(message);
            return;
        }
        if (beginsTls(context, (ByteBuf) message) || beginsRedis(context, (ByteBuf) message)) {
            return;
        }
        seen = seen.isReadable() ? Unpooled.wrappedBuffer(seen, (ByteBuf) message) : (ByteBuf) message;
        int known = Math.min(seen.readableBytes(), preface.readableBytes());
        if (ByteBufUtil.equals(seen, seen.readerIndex(), preface, preface.readerIndex(), known)) {
            if (known == preface.readableBytes()) {
                handOver(context);
            }
            return;
        }
        String line = seen.toString(
                seen.readerIndex(), Math.min(seen.readableBytes(), MAX_REQUEST_LINE_BYTES), StandardCharsets.US_ASCII);
        int end = line.indexOf('\n');
        boolean isHttp = HTTP_METHOD
                .matcher(end < 0 ? line : line.substring(0, end).strip())
                .matches();
        if (isHttp && (end >= 0 || line.length() == MAX_REQUEST_LINE_BYTES)) {
            answer(context, end < 0 ? null : line.substring(0, end));
        } else if (!isHttp) {
            turnAway(context, seen.getUnsignedByte(seen.readerIndex()) == TLS_HANDSHAKE ? Reason.TLS : Reason.OTHER);
        }
    }

    private boolean beginsTls(ChannelHandlerContext context, ByteBuf bytes) {
        if (tls.isEmpty()
                || encryption != null
                || seen.isReadable()
                || !bytes.isReadable()
                || bytes.getByte(bytes.readerIndex()) != TLS_HANDSHAKE) {
            return false;
        }
        SslContext newest = tls.get().get();
        encryption = new Encryption(newest, newest.newHandler(context.alloc()));
        context.pipeline().addBefore(context.name(), null, encryption.handler);
        context.pipeline().context(AnonymousThrottle.class).fireChannelRead(bytes);
        return true;
    }

    /** The connection stays until the patience ends. */
    private boolean beginsRedis(ChannelHandlerContext context, ByteBuf bytes) {
        if (seen.isReadable()
                || !bytes.isReadable()
                || !StrayRedisClient.beginsRequest(bytes.getByte(bytes.readerIndex()))) {
            return false;
        }
        decided = true;
        count(Reason.REDIS, context);
        redis = new StrayRedisClient();
        redis.answer(context, bytes);
        return true;
    }

    private void handOver(ChannelHandlerContext context) {
        noteEncryption();
        decided = true;
        stopWaiting();
        @Nullable Http2ConnectionHandler http2 = context.pipeline().get(Http2ConnectionHandler.class);
        if (http2 != null) {
            http2.decoder().frameListener(new FrameLimit(http.http2(connection, http2), connection::isTrusted));
            http2.connection().addListener(new Http2ConnectionAdapter() {
                @Override
                public void onGoAwaySent(int lastStream, long error, ByteBuf detail) {
                    closedFor(Http2Error.valueOf(error), context);
                }
            });
        }
        held.forEach(message -> {
            var _ = context.write(message);
        });
        held.clear();
        context.flush();
        ByteBuf first = seen;
        seen = Unpooled.EMPTY_BUFFER;
        context.pipeline().remove(this);
        context.fireChannelRead(first);
    }

    private void closedFor(@Nullable Http2Error error, ChannelHandlerContext context) {
        if (error == Http2Error.ENHANCE_YOUR_CALM) {
            count(Reason.TOO_OFTEN, context);
        } else if (error != null && BROKEN.contains(error)) {
            count(Reason.BROKEN_HTTP_2, context);
        }
    }

    private void count(Reason reason, ChannelHandlerContext context) {
        turnedAway.count(reason, context.channel().remoteAddress());
    }

    /**
     * The handlers of HTTP/1 take the place of the server's, which end their timers as if the connection had closed.
     *
     * @param requestLine null if it is long, and has not ended yet
     */
    private void answer(ChannelHandlerContext context, @Nullable String requestLine) {
        decided = true;
        noteEncryption();
        ByteBuf first = seen;
        seen = Unpooled.EMPTY_BUFFER;
        boolean isProbe = requestLine != null && !requestLine.endsWith("\r");
        if (requestLine != null && !requestLine.contains(" HTTP/")) {
            // Without a version, no headers follow.
            first.release();
            first = Unpooled.copiedBuffer(requestLine.strip() + " HTTP/1.0\r\n\r\n", StandardCharsets.US_ASCII);
        }
        context.fireChannelInactive();
        while (context.pipeline().last() != this) {
            context.pipeline().removeLast();
        }
        http.http1(connection, isProbe).forEach(context.pipeline()::addLast);
        context.pipeline().remove(this);
        context.fireChannelRead(first);
    }

    private void noteEncryption() {
        if (encryption != null) {
            connection.encryptedFor(TlsFiles.peerOf(
                    encryption.context, encryption.handler.engine().getSession()));
        }
    }

    private void turnAway(ChannelHandlerContext context, Reason reason) {
        if (redis == null) {
            count(reason, context);
        }
        decided = true;
        close(context);
    }

    private static void close(ChannelHandlerContext context) {
        var _ = context.close();
    }

    /**
     * Not the server's business before it is known whom it talks to. What is held counts as written, so that a close
     * ends.
     */
    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (decided) {
            ReferenceCountUtil.release(message);
        } else {
            held.add(message);
        }
        promise.trySuccess();
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        // Nothing of the server's is written yet.
    }

    /** A stranger that breaks off is nobody's failure. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (encryption != null && !decided) {
            decided = true;
            turnedAway.countHandshake(cause, connection.from());
        }
        close(context);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        stopWaiting();
        held.forEach(ReferenceCountUtil::release);
        held.clear();
        seen.release();
        seen = Unpooled.EMPTY_BUFFER;
    }

    private void stopWaiting() {
        if (patience != null) {
            patience.cancel(false);
        }
    }
}
