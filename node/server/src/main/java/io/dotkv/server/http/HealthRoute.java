package io.dotkv.server.http;

import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/** Answers {@code GET /health} with the health of the node. */
public record HealthRoute(BooleanSupplier isServing) implements HttpRoute {
    private static final String SENTENCE =
            "This port speaks gRPC, which is HTTP/2. Use dotkv, or grpcurl -plaintext HOST:PORT list (-cacert with TLS)."
                    + " GET /health says whether the node serves.\n";

    /** The responder of a node's port: it has this route, and answers all other requests with an explanation. */
    public HttpResponder responder() {
        return new HttpResponder(
                List.of(this), _ -> text(HttpResponseStatus.BAD_REQUEST, SENTENCE), HttpResponder.LIFETIME);
    }

    @Override
    public Optional<CompletionStage<FullHttpResponse>> answer(HttpRequest request) {
        boolean isRead =
                request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD);
        if (!isRead || !request.uri().equals("/health")) {
            return Optional.empty();
        }
        return Optional.of(CompletableFuture.completedFuture(
                isServing.getAsBoolean()
                        ? text(HttpResponseStatus.OK, "SERVING\n")
                        : text(HttpResponseStatus.SERVICE_UNAVAILABLE, "NOT_SERVING\n")));
    }

    private static FullHttpResponse text(HttpResponseStatus status, String body) {
        return HttpRoute.response(status, "text/plain; charset=utf-8", body.getBytes(StandardCharsets.UTF_8));
    }
}
