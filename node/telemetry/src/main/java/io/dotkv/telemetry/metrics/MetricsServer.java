package io.dotkv.telemetry.metrics;

import io.dotkv.wire.HostPort;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.ssl.SslContext;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@code GET /metrics} on one thread of its own. A connection has one request and a limited lifetime, which
 * includes the handshake and the response. When there are too many, the oldest is closed, so slow clients cannot keep
 * Prometheus out.
 */
final class MetricsServer implements AutoCloseable {
    static final int MAX_CONNECTIONS = 16;

    private static final Logger LOG = LoggerFactory.getLogger(MetricsServer.class);

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
            1, Thread.ofPlatform().daemon().name("dotkv-metrics").factory(), NioIoHandler.newFactory());
    private final SequencedSet<Channel> connections = new LinkedHashSet<>();
    private final Supplier<byte[]> text;
    private final int port;

    MetricsServer(HostPort address, Optional<Supplier<SslContext>> tls, Duration lifetime, Supplier<byte[]> text)
            throws IOException {
        this.text = text;
        ChannelFuture bound = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        admit(connection, lifetime);
                        tls.ifPresent(context ->
                                connection.pipeline().addLast(context.get().newHandler(connection.alloc())));
                        connection.pipeline().addLast(new HttpServerCodec(), new Scrape());
                    }
                })
                .bind(address.socketAddress())
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            close();
            throw new IOException("cannot serve metrics on " + address + ": "
                    + Objects.requireNonNullElse(bound.cause().getMessage(), "the host name cannot be resolved")
                    + ". Choose another address with --metrics");
        }
        this.port = ((InetSocketAddress) bound.channel().localAddress()).getPort();
    }

    private void admit(Channel connection, Duration lifetime) {
        if (connections.size() >= MAX_CONNECTIONS) {
            abort(connections.removeFirst());
        }
        connections.add(connection);
        var end = loop.schedule(() -> abort(connection), lifetime.toMillis(), TimeUnit.MILLISECONDS);
        var _ = connection.closeFuture().addListener(_ -> {
            connections.remove(connection);
            end.cancel(false);
        });
    }

    /** Closes below the TLS handler, which would wait for the client to read. */
    private static void abort(Channel connection) {
        var _ = connection.pipeline().firstContext().close();
    }

    int port() {
        return port;
    }

    @Override
    public void close() {
        var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    /** Answers the first request of a connection. */
    private final class Scrape extends SimpleChannelInboundHandler<HttpObject> {
        private boolean isAnswered;

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
            if (!isAnswered && message instanceof HttpRequest request) {
                isAnswered = true;
                context.channel().config().setAutoRead(false);
                HttpResponseStatus status = statusOf(request);
                byte[] body = status.equals(HttpResponseStatus.OK)
                        ? text.get()
                        : "This port answers GET /metrics only.\n".getBytes(StandardCharsets.UTF_8);
                var response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(body));
                response.headers()
                        .set(HttpHeaderNames.CONTENT_TYPE, PrometheusTextFormatWriter.CONTENT_TYPE)
                        .set(HttpHeaderNames.CONTENT_LENGTH, body.length)
                        .set(HttpHeaderNames.ALLOW, "GET")
                        .set(HttpHeaderNames.CONNECTION, "close");
                var _ = context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
            }
        }

        private static HttpResponseStatus statusOf(HttpRequest request) {
            if (request.decoderResult().isFailure()) {
                return HttpResponseStatus.BAD_REQUEST;
            }
            if (!new QueryStringDecoder(request.uri()).rawPath().equals("/metrics")) {
                return HttpResponseStatus.NOT_FOUND;
            }
            return request.method().equals(HttpMethod.GET)
                    ? HttpResponseStatus.OK
                    : HttpResponseStatus.METHOD_NOT_ALLOWED;
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            LOG.debug("A scrape by {} failed.", context.channel().remoteAddress(), cause);
            var _ = context.close();
        }
    }
}
