package io.dotkv.server.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpUtil;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the HTTP/1 connections of one port. A connection has one request and a limited lifetime, which includes the
 * response. When there are too many, the oldest is closed, so slow clients cannot keep others out. Bodies are dropped.
 *
 * <p>Threading: any thread; routes run on the loop of the connection.
 */
public final class HttpResponder {
    public static final int MAX_CONNECTIONS = 16;
    public static final Duration LIFETIME = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(HttpResponder.class);
    private static final long LINGER_SECONDS = 1;

    private final List<HttpRoute> routes;
    private final Function<HttpRequest, FullHttpResponse> refusal;
    private final Duration lifetime;
    private final SequencedSet<Exchange> open = new LinkedHashSet<>();

    /**
     * @param routes are asked in this order
     * @param refusal the answer to a request that no route takes
     */
    public HttpResponder(List<HttpRoute> routes, Function<HttpRequest, FullHttpResponse> refusal, Duration lifetime) {
        this.routes = List.copyOf(routes);
        this.refusal = refusal;
        this.lifetime = lifetime;
    }

    /**
     * Takes a connection; the handlers for its pipeline, behind TLS.
     *
     * @param abort closes it without waiting for the client
     * @param onRefusal runs if no route takes its request
     */
    public List<ChannelHandler> admit(Channel channel, Runnable abort, Runnable onRefusal) {
        Exchange exchange = new Exchange(abort, onRefusal);
        add(exchange).ifPresent(oldest -> oldest.abort.run());
        var end = channel.eventLoop().schedule(abort, lifetime.toMillis(), TimeUnit.MILLISECONDS);
        var _ = channel.closeFuture().addListener(_ -> {
            remove(exchange);
            end.cancel(false);
        });
        // Probes in shell scripts end their lines without a carriage return.
        HttpDecoderConfig lenient = new HttpDecoderConfig().setStrictLineParsing(false);
        return List.of(new HttpRequestDecoder(lenient), new HttpResponseEncoder(), exchange);
    }

    /** Returns the one that has to make room. */
    private synchronized Optional<Exchange> add(Exchange exchange) {
        open.add(exchange);
        return open.size() > MAX_CONNECTIONS ? Optional.of(open.removeFirst()) : Optional.empty();
    }

    private synchronized void remove(Exchange exchange) {
        open.remove(exchange);
    }

    /** Answers the first request of a connection, and drops all that follows. */
    private final class Exchange extends SimpleChannelInboundHandler<Object> {
        private final Runnable abort;
        private final Runnable onRefusal;
        private boolean hasRequest;

        Exchange(Runnable abort, Runnable onRefusal) {
            this.abort = abort;
            this.onRefusal = onRefusal;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, Object message) {
            if (hasRequest || !(message instanceof HttpRequest request)) {
                return;
            }
            hasRequest = true;
            context.pipeline().remove(HttpRequestDecoder.class);
            // A client may end its side while it waits for the answer.
            context.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
            var _ = answer(request).whenComplete((response, failure) -> {
                if (failure == null) {
                    send(context, request, response);
                } else {
                    exceptionCaught(context, failure);
                }
            });
        }

        private CompletionStage<FullHttpResponse> answer(HttpRequest request) {
            return routes.stream()
                    .flatMap(route -> route.answer(request).stream())
                    .findFirst()
                    .orElseGet(() -> {
                        onRefusal.run();
                        return CompletableFuture.completedFuture(refusal.apply(request));
                    });
        }

        /** Closing at once while the client still sends would take the answer away from it. */
        private static void send(ChannelHandlerContext context, HttpRequest request, FullHttpResponse response) {
            boolean isRead = request.decoderResult().isSuccess()
                    && HttpUtil.getContentLength(request, 0L) == 0
                    && !HttpUtil.isTransferEncodingChunked(request);
            if (request.method().equals(HttpMethod.HEAD)) {
                response.content().clear();
            }
            response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
            var _ = context.writeAndFlush(response).addListener(_ -> {
                var _ = context.executor()
                        .schedule(() -> close(context), isRead ? 0 : LINGER_SECONDS, TimeUnit.SECONDS);
            });
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            LOG.debug("An HTTP request of {} failed.", context.channel().remoteAddress(), cause);
            close(context);
        }

        private static void close(ChannelHandlerContext context) {
            var _ = context.close();
        }
    }
}
