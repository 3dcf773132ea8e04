package io.dotkv.telemetry.metrics;

import io.dotkv.server.connection.HttpPort;
import io.dotkv.server.http.HttpExchange;
import io.dotkv.server.http.HttpResponder;
import io.dotkv.server.http.HttpRoute;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers {@code GET /metrics}. Collecting waits for the layers, so it has a thread of its own while it is in use. */
final class MetricsRoute implements HttpRoute {
    private static final Logger LOG = LoggerFactory.getLogger(MetricsRoute.class);

    private final Supplier<byte[]> text;
    private final ScrapeCheck check;

    /** It drops the oldest scrape, as the port does with its connection. */
    private final Executor collector = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.MINUTES,
            new ArrayBlockingQueue<>(HttpPort.MAX_CONNECTIONS),
            Thread.ofPlatform().daemon().name("dotkv-metrics").factory(),
            new ThreadPoolExecutor.DiscardOldestPolicy());

    MetricsRoute(Supplier<byte[]> text, ScrapeCheck check) {
        this.check = check;
        this.text = text;
    }

    /** The responder of a port that has only this route. */
    HttpResponder responder() {
        byte[] explanation = "This port answers GET /metrics only.\n".getBytes(StandardCharsets.UTF_8);
        return new HttpResponder(this, request -> response(statusOf(request), explanation));
    }

    @Override
    public boolean serve(HttpExchange exchange) {
        if (!statusOf(exchange.request()).equals(HttpResponseStatus.OK)) {
            return false;
        } else if (!check.admits(
                exchange.connection(), exchange.request().headers().get(HttpHeaderNames.AUTHORIZATION))) {
            FullHttpResponse refusal = response(
                    HttpResponseStatus.UNAUTHORIZED,
                    "The metrics need the password of the node, or a token.\n".getBytes(StandardCharsets.UTF_8));
            refusal.headers().set(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer");
            exchange.respond(refusal);
            return true;
        }
        var _ = CompletableFuture.supplyAsync(text, collector)
                .whenCompleteAsync(
                        (page, failure) -> {
                            if (failure == null) {
                                exchange.respond(response(HttpResponseStatus.OK, page));
                            } else {
                                LOG.debug("The metrics could not be collected.", failure);
                                exchange.abort();
                            }
                        },
                        exchange.loop());
        return true;
    }

    private static HttpResponseStatus statusOf(HttpRequest request) {
        if (request.decoderResult().isFailure()) {
            return HttpResponseStatus.BAD_REQUEST;
        }
        if (!new QueryStringDecoder(request.uri()).rawPath().equals("/metrics")) {
            return HttpResponseStatus.NOT_FOUND;
        }
        return request.method().equals(HttpMethod.GET) ? HttpResponseStatus.OK : HttpResponseStatus.METHOD_NOT_ALLOWED;
    }

    private static FullHttpResponse response(HttpResponseStatus status, byte[] body) {
        FullHttpResponse response = HttpRoute.response(status, PrometheusTextFormatWriter.CONTENT_TYPE, body);
        response.headers().set(HttpHeaderNames.ALLOW, "GET");
        return response;
    }
}
