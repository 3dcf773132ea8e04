package io.dotkv.telemetry.otlp;

import com.sun.net.httpserver.HttpServer;
import io.dotkv.kernel.testkit.Until;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.GZIPInputStream;

/** A receiver of OTLP on loopback, which only the {@code OTEL_*} variables name. */
public final class Receiver implements AutoCloseable {
    private final HttpServer server =
            HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    private final List<String> requests = new CopyOnWriteArrayList<>();

    public Receiver() throws IOException {
        server.createContext("/", request -> {
            try (InputStream body = new GZIPInputStream(request.getRequestBody())) {
                requests.add(request.getRequestURI() + " "
                        + request.getRequestHeaders().getFirst("x-tenant") + " "
                        + new String(body.readAllBytes(), StandardCharsets.ISO_8859_1));
            }
            request.sendResponseHeaders(200, -1);
            request.close();
        });
        server.start();
    }

    /** With gzip, the header {@code x-tenant: blue} and the attribute {@code service.namespace=shop}. */
    public OtlpTarget target(OtelVariables.Signal signal) {
        Map<String, String> environment = Map.of(
                "OTEL_EXPORTER_OTLP_ENDPOINT",
                        "http://127.0.0.1:" + server.getAddress().getPort(),
                "OTEL_EXPORTER_OTLP_HEADERS", "x-tenant=blue",
                "OTEL_EXPORTER_OTLP_COMPRESSION", "gzip",
                "OTEL_EXPORTER_OTLP_TIMEOUT", "60000",
                "OTEL_RESOURCE_ATTRIBUTES", "service.namespace=shop");
        return new OtelVariables(environment, warning -> {})
                .target(signal, Optional.empty())
                .orElseThrow();
    }

    /** Path, tenant and body of the first request. */
    public String first() {
        Until.isTrue("an export arrives", () -> !requests.isEmpty());
        return requests.getFirst();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
