package io.dotkv.server.http;

import io.dotkv.server.connection.OpenConnection;
import io.dotkv.server.connection.StreamWindows;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.HttpConversionUtil;
import io.netty.util.AsciiString;
import io.netty.util.ReferenceCountUtil;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes exchanges of those streams of an HTTP/2 connection that are not gRPC. Browsers and curl choose HTTP/2 in a TLS
 * handshake, as gRPC clients do. The streams share the limits and the flow control of the transport, which sees none of
 * their requests.
 *
 * <p>Threading: the loop of the connection.
 */
final class Http2Streams extends Http2FrameListenerDecorator {

    private static final AsciiString GRPC = AsciiString.cached("application/grpc");

    /** A browser asks for all files of the console at once. */
    private static final int STREAMS_OF_STRANGER = 256;

    private static final long UNREAD_SECONDS = 60;
    private static final long LINGER_SECONDS = 2;

    private final OpenConnection connection;
    private final Consumer<HttpExchange> routes;
    private final Http2ConnectionHandler transport;
    private final Http2Connection.PropertyKey key;
    private boolean isFlushDue;

    Http2Streams(OpenConnection connection, Consumer<HttpExchange> routes, Http2ConnectionHandler transport) {
        super(transport.decoder().frameListener());
        this.connection = connection;
        this.routes = routes;
        this.transport = transport;
        this.key = transport.connection().newKey();
        transport.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                HttpExchange exchange = stream.getProperty(key);
                if (exchange != null) {
                    // After the news of a last write, which has closed the stream.
                    exchange.loop().execute(() -> exchange.end(false));
                }
            }
        });
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext context,
            int id,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean isLast)
            throws Http2Exception {
        HttpExchange exchange = exchangeOf(id);
        if (exchange == null && isOfGrpc(headers)) {
            super.onHeadersRead(context, id, headers, dependency, weight, exclusive, padding, isLast);
            return;
        }
        if (exchange == null
                && !connection.isTrusted()
                && transport.connection().numActiveStreams() > STREAMS_OF_STRANGER) {
            throw Http2Exception.connectionError(
                    Http2Error.ENHANCE_YOUR_CALM, "too many open requests without credentials");
        }
        if (exchange == null) {
            exchange =
                    new HttpExchange(requestOf(id, headers), connection, context.executor(), new Writer(context, id));
            transport.connection().stream(id).setProperty(key, exchange);
            routes.accept(exchange);
        }
        if (isLast) {
            exchange.listener().onBodyEnd();
        }
    }

    /** Without a method they are trailers, or wrong. */
    private static boolean isOfGrpc(Http2Headers headers) {
        CharSequence type = headers.get(HttpHeaderNames.CONTENT_TYPE);
        return headers.method() == null
                || (type != null && AsciiString.regionMatches(type, true, 0, GRPC, 0, GRPC.length()));
    }

    private static HttpRequest requestOf(int id, Http2Headers headers) {
        try {
            return HttpConversionUtil.toHttpRequest(id, headers, true);
        } catch (Http2Exception | RuntimeException e) {
            HttpRequest invalid = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/bad-request");
            invalid.setDecoderResult(DecoderResult.failure(e));
            return invalid;
        }
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean isLast)
            throws Http2Exception {
        HttpExchange exchange = exchangeOf(id);
        if (exchange == null) {
            return super.onDataRead(context, id, data, padding, isLast);
        }
        int consumed = data.readableBytes() + padding;
        if (data.isReadable()) {
            exchange.listener().onBody(data);
        }
        if (isLast) {
            exchange.listener().onBodyEnd();
        }
        return consumed;
    }

    private @Nullable HttpExchange exchangeOf(int id) {
        Http2Stream stream = transport.connection().stream(id);
        return stream == null ? null : stream.getProperty(key);
    }

    /** Writes the response of one stream. */
    private final class Writer implements HttpExchange.Output {

        private final ChannelHandlerContext context;
        private final int id;

        Writer(ChannelHandlerContext context, int id) {
            this.context = context;
            this.id = id;
        }

        @Override
        public ChannelFuture write(HttpObject part) {
            Http2Stream stream = transport.connection().stream(id);
            if (stream == null || !stream.state().localSideOpen()) {
                ReferenceCountUtil.release(part);
                return context.newFailedFuture(new ClosedChannelException());
            }
            ChannelPromise written = context.newPromise();
            HttpContent content = part instanceof HttpContent it ? it : null;
            if (part instanceof HttpResponse head) {
                content = head.status().equals(HttpResponseStatus.CONTINUE) ? null : content;
                var _ = transport
                        .encoder()
                        .writeHeaders(
                                context,
                                id,
                                HttpConversionUtil.toHttp2Headers(head, false),
                                0,
                                false,
                                content == null ? written : context.newPromise());
            }
            if (content != null) {
                var _ = transport
                        .encoder()
                        .writeData(context, id, content.content(), 0, part instanceof LastHttpContent, written);
            }
            flushSoon();
            if (content instanceof LastHttpContent) {
                context.executor().execute(() -> closeAfter(stream, written));
            }
            return written;
        }

        /** A client cannot keep a stream by not ending its request, or by not taking the answer. */
        private void closeAfter(Http2Stream stream, ChannelFuture last) {
            if (!last.isDone()) {
                var patience = context.executor().schedule(this::abort, UNREAD_SECONDS, TimeUnit.SECONDS);
                var _ = last.addListener(_ -> {
                    patience.cancel(false);
                    context.executor().execute(() -> closeAfter(stream, last));
                });
            } else if (stream.state().remoteSideOpen()) {
                // Some clients drop an answer that a reset follows at once.
                var _ = context.executor()
                        .schedule(
                                () -> {
                                    if (stream.state().remoteSideOpen()) {
                                        reset(Http2Error.NO_ERROR);
                                    }
                                },
                                LINGER_SECONDS,
                                TimeUnit.SECONDS);
            }
        }

        @Override
        public void receive(boolean isOn) {
            StreamWindows.resize(transport, context, id, isOn ? StreamWindows.WIDE_BYTES : 0);
            flushSoon();
        }

        @Override
        public void abort() {
            reset(Http2Error.CANCEL);
        }

        private void reset(Http2Error why) {
            var _ = transport.resetStream(context, id, why.code(), context.newPromise());
            flushSoon();
        }

        /** The responses of one turn of the loop share a system call. */
        private void flushSoon() {
            if (!isFlushDue) {
                isFlushDue = true;
                context.executor().execute(() -> {
                    isFlushDue = false;
                    context.channel().flush();
                });
            }
        }
    }
}
