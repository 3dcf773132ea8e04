package io.dotkv.server.http;

import io.dotkv.server.connection.HttpHandlers;
import io.dotkv.server.connection.OpenConnection;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2FrameListener;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/**
 * Gives the HTTP requests of one port to its routes.
 *
 * <p>Threading: any thread; routes run on the loop of the connection.
 */
public final class HttpResponder implements HttpHandlers {

    private static final int MAX_LINE_BYTES = 16 << 10;
    private static final int MAX_HEADER_BYTES = 32 << 10;
    private static final int PIECE_BYTES = 64 << 10;

    private final List<HttpRoute> routes = new CopyOnWriteArrayList<>();
    private final Function<HttpRequest, FullHttpResponse> refusal;

    /** @param refusal the answer to a request that no route takes */
    public HttpResponder(HttpRoute first, Function<HttpRequest, FullHttpResponse> refusal) {
        this.refusal = refusal;
        routes.add(first);
    }

    /** Adds a route, which is asked after the others. */
    public void add(HttpRoute route) {
        routes.add(route);
    }

    @Override
    public List<ChannelHandler> http1(OpenConnection connection, boolean isProbe) {
        HttpDecoderConfig limits = new HttpDecoderConfig().setStrictLineParsing(!isProbe);
        if (!isProbe) {
            limits.setMaxInitialLineLength(MAX_LINE_BYTES)
                    .setMaxHeaderSize(MAX_HEADER_BYTES)
                    .setMaxChunkSize(PIECE_BYTES);
        }
        return List.of(
                new HttpRequestDecoder(limits),
                new HttpResponseEncoder(),
                new Http1Connection(connection, this::serve, isProbe));
    }

    @Override
    public Http2FrameListener http2(OpenConnection connection, Http2ConnectionHandler transport) {
        return new Http2Streams(connection, this::serve, transport);
    }

    private void serve(HttpExchange exchange) {
        for (HttpRoute route : routes) {
            if (route.serve(exchange)) {
                return;
            }
        }
        exchange.respond(refusal.apply(exchange.request()));
    }
}
