package io.dotkv.telemetry.metrics;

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
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Answers {@code GET /metrics}. Collecting waits for the layers, so it has a thread of its own while it is in use. */
final class MetricsRoute implements HttpRoute {
    private final Supplier<byte[]> text;

    /** It drops the oldest scrape, as the responder does with its connection. */
    private final Executor collector = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.MINUTES,
            new ArrayBlockingQueue<>(HttpResponder.MAX_CONNECTIONS),
            Thread.ofPlatform().daemon().name("dotkv-metrics").factory(),
            new ThreadPoolExecutor.DiscardOldestPolicy());

    MetricsRoute(Supplier<byte[]> text) {
        this.text = text;
    }

    /** The responder of a port that has only this route. */
    HttpResponder responder(Duration lifetime) {
        byte[] explanation = "This port answers GET /metrics only.\n".getBytes(StandardCharsets.UTF_8);
        return new HttpResponder(List.of(this), request -> response(statusOf(request), explanation), lifetime);
    }

    @Override
    public Optional<CompletionStage<FullHttpResponse>> answer(HttpRequest request) {
        HttpResponseStatus status = statusOf(request);
        return status.equals(HttpResponseStatus.OK)
                ? Optional.of(CompletableFuture.supplyAsync(() -> response(status, text.get()), collector))
                : Optional.empty();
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
