package io.dotkv.server.http;

import io.dotkv.server.connection.OpenConnection;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Makes exchanges of the requests of one HTTP/1 connection, one at a time. A request that arrives before the one before
 * it is answered ends the connection after that answer, and is not run. A client has a minute for each request, and a
 * minute to take each part of a response.
 *
 * <p>Threading: the loop of the connection.
 */
final class Http1Connection extends ChannelDuplexHandler {

    private static final Logger LOG = LoggerFactory.getLogger(Http1Connection.class);

    /** Time is counted in ticks, so that a pause of this process does not count. */
    private static final long TICK_SECONDS = 10;

    private static final int PATIENCE_TICKS = 6;
    private static final long LINGER_SECONDS = 2;

    private final OpenConnection connection;
    private final Consumer<HttpExchange> routes;
    private @Nullable HttpExchange reading;
    private @Nullable HttpExchange answering;
    private boolean hasHadRequest;
    private boolean hasUnreadInput;
    private boolean isPaused;
    private boolean isStreaming;
    private boolean isLast;
    private int unsentParts;
    private int waitedTicks;

    Http1Connection(OpenConnection connection, Consumer<HttpExchange> routes, boolean hasOneRequest) {
        this.connection = connection;
        this.routes = routes;
        this.isLast = hasOneRequest;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        // A client may end its side while it waits for the answer.
        context.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        var ticks = context.executor().scheduleWithFixedDelay(this::tick, TICK_SECONDS, TICK_SECONDS, TimeUnit.SECONDS);
        var _ = context.channel().closeFuture().addListener(_ -> {
            ticks.cancel(false);
            if (answering != null) {
                answering.end(false);
            }
        });
    }

    private void tick() {
        boolean waitsForClient = answering == null || (reading != null && !isPaused) || unsentParts > 0;
        if (waitsForClient && ++waitedTicks > PATIENCE_TICKS) {
            connection.abort();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        try {
            if (message instanceof HttpRequest request) {
                begin(context, request);
            }
            if (message instanceof HttpContent content && reading != null) {
                read(reading, content);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private void begin(ChannelHandlerContext context, HttpRequest request) {
        if (answering != null || (isLast && hasHadRequest) || !context.channel().isWritable()) {
            hasUnreadInput = true;
            closeWhenAnswered(context);
            return;
        }
        boolean isValid = request.decoderResult().isSuccess();
        hasHadRequest = true;
        hasUnreadInput =
                !isValid || HttpUtil.getContentLength(request, 0L) > 0 || HttpUtil.isTransferEncodingChunked(request);
        isLast |= !isValid || !request.protocolVersion().equals(HttpVersion.HTTP_1_1) || !HttpUtil.isKeepAlive(request);
        waitedTicks = 0;
        HttpExchange exchange = new HttpExchange(request, connection, context.executor(), new Writer(context, request));
        reading = isValid ? exchange : null;
        answering = exchange;
        connection.setBusy(true);
        routes.accept(exchange);
    }

    private void read(HttpExchange exchange, HttpContent content) {
        if (content.decoderResult().isFailure()) {
            connection.abort();
            return;
        }
        if (content.content().isReadable()) {
            exchange.listener().onBody(content.content());
        }
        if (content instanceof LastHttpContent) {
            reading = null;
            hasUnreadInput = false;
            exchange.listener().onBodyEnd();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            if (answering != null) {
                answering.listener().onInputClosed();
            }
            closeWhenAnswered(context);
        }
    }

    /** The node stops, or needs the room. */
    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        var _ = context.channel().closeFuture().addListener(_ -> promise.trySuccess());
        if (isStreaming) {
            connection.abort();
        } else {
            closeWhenAnswered(context);
        }
    }

    /** The gRPC server takes the connection for one of its own that has never begun, and writes commands to it. */
    @Override
    public void write(ChannelHandlerContext context, Object command, ChannelPromise promise) {
        promise.trySuccess();
    }

    private void closeWhenAnswered(ChannelHandlerContext context) {
        boolean wasLast = isLast && hasHadRequest;
        isLast = true;
        hasHadRequest = true;
        if (answering == null && unsentParts == 0 && !wasLast) {
            closeSoon(context);
        }
    }

    /** Closing at once while the client still sends would take the answer away from it. */
    private void closeSoon(ChannelHandlerContext context) {
        Runnable close = () -> {
            var _ = context.close();
        };
        var _ = context.executor().schedule(close, hasUnreadInput ? LINGER_SECONDS : 0, TimeUnit.SECONDS);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.atLevel(cause instanceof IOException || cause instanceof DecoderException ? Level.DEBUG : Level.ERROR)
                .setCause(cause)
                .log("An HTTP connection of {} failed.", connection.from());
        connection.abort();
    }

    /** Writes the response to one request. */
    private final class Writer implements HttpExchange.Output {

        private final ChannelHandlerContext context;
        private final HttpRequest request;

        Writer(ChannelHandlerContext context, HttpRequest request) {
            this.context = context;
            this.request = request;
        }

        @Override
        public ChannelFuture write(HttpObject part) {
            boolean isInterim =
                    part instanceof HttpResponse head && head.status().equals(HttpResponseStatus.CONTINUE);
            if (part instanceof HttpResponse head && !isInterim) {
                frame(head);
            }
            if (part instanceof LastHttpContent && !isInterim) {
                answering = null;
                isStreaming = false;
                receive(true);
                connection.setBusy(false);
            }
            unsentParts++;
            return context.writeAndFlush(part).addListener(_ -> sent());
        }

        private void frame(HttpResponse head) {
            isLast |= (hasUnreadInput && reading != null) || !HttpUtil.isKeepAlive(head);
            isStreaming = !(head instanceof FullHttpResponse);
            HttpUtil.setKeepAlive(head, !isLast);
            if (isStreaming && request.protocolVersion().equals(HttpVersion.HTTP_1_1)) {
                HttpUtil.setTransferEncodingChunked(head, true);
            }
        }

        private void sent() {
            waitedTicks = 0;
            if (--unsentParts == 0 && answering == null && isLast) {
                closeSoon(context);
            }
        }

        @Override
        public void receive(boolean isOn) {
            if (isPaused == isOn) {
                isPaused = !isOn;
                context.channel().config().setAutoRead(isOn);
            }
        }

        @Override
        public void abort() {
            connection.abort();
        }
    }
}
