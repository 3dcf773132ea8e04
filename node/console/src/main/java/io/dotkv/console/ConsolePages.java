package io.dotkv.console;

import com.google.common.hash.Hashing;
import io.dotkv.server.http.HttpExchange;
import io.dotkv.server.http.HttpRoute;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** Serves the files of the console: its page at {@code /}, and the others under {@code /console/}. Any thread. */
public final class ConsolePages implements HttpRoute {

    private static final Pattern FILE = Pattern.compile("/console/((?:[a-z0-9-]+/)*[a-z0-9-]+\\.(?:js|css|svg))");
    private static final Pattern IMPORT_MAP =
            Pattern.compile("<script type=\"importmap\">(.*?)</script>", Pattern.DOTALL);
    private static final String PAGE = "index.html";
    private static final String PREACT = "/META-INF/resources/webjars/preact/10.28.0/";
    private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/";

    private static final Map<String, String> LIBRARIES = Map.of(
            "lib/preact.js", PREACT + "dist/preact.module.js",
            "lib/hooks.js", PREACT + "hooks/dist/hooks.module.js",
            "lib/uplot.js", UPLOT + "dist/uPlot.esm.js",
            "lib/uplot.css", UPLOT + "dist/uPlot.min.css");

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "svg", "image/svg+xml");

    private static final String POLICY = "default-src 'none'; style-src 'self'; connect-src 'self'; img-src 'self';"
            + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; script-src 'self'";

    private static final String FOR_TERMINALS = """
            This is a node of DotKV. Open this address in a browser for the console, or try:
              curl -X PUT -d '3 apples' HOST:PORT/v1/keys/cart:42
              curl HOST:PORT/v1/keys/cart:42
            /openapi.json lists all routes. The port also speaks gRPC: grpcurl -plaintext HOST:PORT list
            """;

    /** Only files that exist are kept. */
    private final Map<String, Asset> loaded = new ConcurrentHashMap<>();

    private record Asset(ByteBuf plain, ByteBuf zipped, String type, String tag, String policy) {}

    @Override
    public boolean serve(HttpExchange exchange) {
        HttpRequest request = exchange.request();
        String path = new QueryStringDecoder(request.uri()).rawPath();
        Matcher file = FILE.matcher(path);
        if (!exchange.isRead() || !(path.equals("/") || file.matches())) {
            return false;
        }
        if (path.equals("/")
                && !request.headers().get(HttpHeaderNames.ACCEPT, "").contains("text/html")) {
            exchange.respond(HttpRoute.text(HttpResponseStatus.OK, FOR_TERMINALS));
            return true;
        }
        Asset asset = loaded.computeIfAbsent(path.equals("/") ? PAGE : file.group(1), ConsolePages::load);
        if (asset != null) {
            exchange.respond(response(asset, request.headers()));
        }
        return asset != null;
    }

    private static FullHttpResponse response(Asset asset, HttpHeaders asked) {
        boolean isZipped = asked.get(HttpHeaderNames.ACCEPT_ENCODING, "").contains("gzip");
        FullHttpResponse response = asset.tag.equals(asked.get(HttpHeaderNames.IF_NONE_MATCH))
                ? new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1, HttpResponseStatus.NOT_MODIFIED, Unpooled.EMPTY_BUFFER)
                : HttpRoute.response(
                        HttpResponseStatus.OK, asset.type, (isZipped ? asset.zipped : asset.plain).retainedDuplicate());
        response.headers()
                .set(HttpHeaderNames.ETAG, asset.tag)
                .set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_CACHE)
                .set(HttpHeaderNames.VARY, "accept, accept-encoding")
                .set(HttpHeaderNames.CONTENT_SECURITY_POLICY, asset.policy)
                .set("x-content-type-options", "nosniff")
                .set("referrer-policy", "no-referrer")
                .set("cross-origin-opener-policy", "same-origin")
                .set("cross-origin-resource-policy", "same-origin");
        if (isZipped) {
            response.headers().set(HttpHeaderNames.CONTENT_ENCODING, HttpHeaderValues.GZIP);
        }
        return response;
    }

    private static @Nullable Asset load(String name) {
        try (InputStream in = ConsolePages.class.getResourceAsStream(LIBRARIES.getOrDefault(name, name))) {
            if (in == null) {
                return null;
            }
            byte[] plain = in.readAllBytes();
            ByteArrayOutputStream zipped = new ByteArrayOutputStream();
            try (OutputStream out = new GZIPOutputStream(zipped)) {
                out.write(plain);
            }
            return new Asset(
                    Unpooled.wrappedBuffer(plain),
                    Unpooled.wrappedBuffer(zipped.toByteArray()),
                    Objects.requireNonNull(TYPES.get(name.substring(name.lastIndexOf('.') + 1))),
                    "W/\"" + hash(plain) + '"',
                    name.equals(PAGE) ? policyOf(new String(plain, StandardCharsets.UTF_8)) : POLICY);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** An import map has to be inline, so the policy allows exactly this one. */
    private static String policyOf(String page) {
        Matcher map = IMPORT_MAP.matcher(page.replace("\r\n", "\n"));
        return map.find() ? POLICY + " 'sha256-" + hash(map.group(1).getBytes(StandardCharsets.UTF_8)) + "'" : POLICY;
    }

    private static String hash(byte[] bytes) {
        return Base64.getEncoder()
                .encodeToString(Hashing.sha256().hashBytes(bytes).asBytes());
    }
}
