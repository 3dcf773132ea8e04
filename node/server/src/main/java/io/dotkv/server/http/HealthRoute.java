package io.dotkv.server.http;

import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import java.util.function.BooleanSupplier;

/** Answers {@code GET /health} with the health of the node. */
public record HealthRoute(BooleanSupplier isServing) implements HttpRoute {

    private static final String SENTENCE =
            "This port speaks gRPC and HTTP, and has nothing at this path. The console is at /, values are at"
                    + " /v1/keys/KEY, and /openapi.json lists the rest. GET /health says whether the node serves. For gRPC, use"
                    + " dotkv, or grpcurl -plaintext HOST:PORT list (-cacert with TLS).\n";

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
        if (!exchange.isRead() || !exchange.request().uri().equals("/health")) {
            return false;
        }
        FullHttpResponse response = isServing.getAsBoolean()
                ? HttpRoute.text(HttpResponseStatus.OK, "SERVING\n")
                : HttpRoute.text(HttpResponseStatus.SERVICE_UNAVAILABLE, "NOT_SERVING\n");
        // Probes read up to the end of the connection.
        HttpUtil.setKeepAlive(response, false);
        exchange.respond(response);
        return true;
    }
}
