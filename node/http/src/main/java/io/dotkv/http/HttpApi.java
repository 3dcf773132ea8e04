package io.dotkv.http;

import com.google.common.base.Suppliers;
import com.google.protobuf.Message;
import io.dotkv.http.codec.Problem;
import io.dotkv.http.codec.RequestTarget;
import io.dotkv.http.openapi.OpenApiDocument;
import io.dotkv.http.route.ApiRoute;
import io.dotkv.server.GuardedMethods;
import io.dotkv.server.http.HttpExchange;
import io.dotkv.server.http.HttpRoute;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.AsciiString;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves {@code /v1} and the OpenAPI document. Any thread. */
public final class HttpApi implements HttpRoute {

    private static final Logger LOG = LoggerFactory.getLogger(HttpApi.class);
    private static final String DOCUMENT = "/openapi.json";

    /** What a JSON body may have besides two of the largest values. */
    private static final int JSON_BYTES = 2 << 20;

    private static final HttpHeaders PROTECTION = new DefaultHttpHeaders()
            .add(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE)
            .add(HttpHeaderNames.CONTENT_SECURITY_POLICY, AsciiString.of("default-src 'none'; sandbox"))
            .add(AsciiString.of("x-content-type-options"), AsciiString.of("nosniff"))
            .add(AsciiString.of("cross-origin-resource-policy"), AsciiString.of("same-origin"));

    private final GuardedMethods methods;
    private final SiteCheck sites;
    private final int maxValueBytes;
    private final Supplier<Map<String, List<ApiRoute<?, ?>>>> byPath;
    private final Supplier<byte[]> document;

    /** @param version of the program */
    public HttpApi(GuardedMethods methods, SiteCheck sites, int maxValueBytes, String version) {
        this.methods = methods;
        this.sites = sites;
        this.maxValueBytes = maxValueBytes;
        // A node that gets no HTTP request does not load the routes.
        Supplier<List<ApiRoute<?, ?>>> served = Suppliers.memoize(() -> ApiRoute.all().stream()
                .filter(route -> methods.byName().containsKey(route.rpc().getFullMethodName()))
                .toList());
        this.byPath = Suppliers.memoize(() -> served.get().stream()
                .collect(Collectors.groupingBy(route -> route.path().replace(ApiRoute.KEY, ""))));
        this.document = Suppliers.memoize(
                () -> OpenApiDocument.of(served.get(), version).getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public boolean serve(HttpExchange exchange) {
        HttpRequest request = exchange.request();
        String path = RequestTarget.pathOf(request.uri());
        if (request.decoderResult().isSuccess() && !path.startsWith("/v1/") && !path.equals(DOCUMENT)) {
            return false;
        }
        try {
            if (request.decoderResult().isFailure()) {
                throw Problem.invalid("The request is not valid HTTP, or its URL or headers are too long.");
            }
            sites.check(request.headers(), exchange.connection().isEncrypted());
            if (path.equals(DOCUMENT) && exchange.isRead()) {
                // Making it takes too long for an event loop.
                var _ = CompletableFuture.supplyAsync(document)
                        .whenCompleteAsync((json, failure) -> describe(exchange, json, failure), exchange.loop());
            } else {
                call(exchange, routeOf(exchange, path));
            }
        } catch (Problem problem) {
            respond(exchange, problem.response());
        }
        return true;
    }

    private static void describe(HttpExchange exchange, byte[] json, @Nullable Throwable failure) {
        if (failure == null) {
            respond(exchange, HttpRoute.response(HttpResponseStatus.OK, HttpHeaderValues.APPLICATION_JSON, json));
        } else {
            LOG.error("The OpenAPI document could not be made.", failure);
            exchange.abort();
        }
    }

    private ApiRoute<?, ?> routeOf(HttpExchange exchange, String path) {
        String beforeKey = path.substring(0, path.indexOf('/', "/v1/".length()) + 1);
        List<ApiRoute<?, ?>> routes = byPath.get().get(byPath.get().containsKey(beforeKey) ? beforeKey : path);
        if (routes == null) {
            throw new Problem(
                    HttpResponseStatus.NOT_FOUND,
                    "NO_ROUTE",
                    "This process has no such route. " + DOCUMENT + " lists those of its layers.");
        }
        for (ApiRoute<?, ?> route : routes) {
            if (route.method()
                    .equals(
                            exchange.isHead() && !route.streams()
                                    ? HttpMethod.GET
                                    : exchange.request().method())) {
                return route;
            }
        }
        String allowed = routes.stream().map(route -> route.method().name()).collect(Collectors.joining(", "));
        throw new Problem(
                        HttpResponseStatus.METHOD_NOT_ALLOWED,
                        "NO_ROUTE",
                        "This path takes " + allowed + ". With curl, add -X and the method.")
                .with(HttpHeaderNames.ALLOW, allowed);
    }

    private <Q extends Message, R extends Message> void call(HttpExchange exchange, ApiRoute<Q, R> route) {
        long maxBodyBytes = !route.hasBody()
                ? 0
                : route.format() == ApiRoute.Format.BYTES ? maxValueBytes : 2L * maxValueBytes + JSON_BYTES;
        new HttpCall<>(exchange, route, new RequestBody(exchange.request(), maxBodyBytes), methods).start();
    }

    static void respond(HttpExchange exchange, FullHttpResponse response) {
        protect(response);
        exchange.respond(response);
    }

    /** No browser is to keep an answer, run it, or give it to a page of another site. */
    static void protect(HttpResponse response) {
        response.headers().add(PROTECTION);
    }
}
