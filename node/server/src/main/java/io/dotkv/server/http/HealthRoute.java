package io.dotkv.server.http;

import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Answers {@code GET /health} with the health of the node.
 *
 * @param lagNanos a bound for the age of the writes that the node's region lacks; empty if none is known
 */
public record HealthRoute(BooleanSupplier isServing, Supplier<OptionalLong> lagNanos) implements HttpRoute {
    private static final String PATH = "/health";

    private static final String SENTENCE =
            "This port speaks gRPC and HTTP, and has nothing at this path. The console is at /, values are at"
                    + " /v1/keys/KEY, and /openapi.json lists the rest. GET /health says whether the node serves. For gRPC, use"
                    + " dotkv, or grpcurl -plaintext HOST:PORT list (-cacert with TLS).\n";

    /** For a port that knows no lag. */
    public HealthRoute(BooleanSupplier isServing) {
        this(isServing, OptionalLong::empty);
    }

    /** The responder of a node's port: it has this route, and answers what no route takes with an explanation. */
    public HttpResponder responder() {
        return new HttpResponder(
                this,
                request -> HttpRoute.text(
                        request.decoderResult().isSuccess()
                                ? HttpResponseStatus.NOT_FOUND
                                : HttpResponseStatus.BAD_REQUEST,
                        SENTENCE));
    }

    @Override
    public boolean serve(HttpExchange exchange) {
        String uri = exchange.request().uri();
        if (!exchange.isRead() || !(uri.equals(PATH) || uri.startsWith(PATH + "?"))) {
            return false;
        }
        FullHttpResponse response = uri.equals(PATH)
                ? health(Optional.empty())
                : LagLimit.parse(uri.substring(PATH.length() + 1))
                        .map(limit -> health(limit.objection(lagNanos.get())))
                        .orElseGet(() -> HttpRoute.text(HttpResponseStatus.BAD_REQUEST, LagLimit.HELP));
        // Probes read up to the end of the connection.
        HttpUtil.setKeepAlive(response, false);
        exchange.respond(response);
        return true;
    }

    private FullHttpResponse health(Optional<String> objection) {
        if (!isServing.getAsBoolean()) {
            return HttpRoute.text(HttpResponseStatus.SERVICE_UNAVAILABLE, "NOT_SERVING\n");
        }
        return objection
                .map(why -> HttpRoute.text(HttpResponseStatus.SERVICE_UNAVAILABLE, "LAGGING\n" + why))
                .orElseGet(() -> HttpRoute.text(HttpResponseStatus.OK, "SERVING\n"));
    }
}
