package io.dotkv.acceptance;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** Receives spans by OTLP over HTTP, and reads them by the field numbers of {@code opentelemetry.proto.trace.v1}. */
final class SpanCollector implements AutoCloseable {
    record Exported(String traceId, String spanId, String tracestate, String parentId, String name) {}

    private final HttpServer server;
    private final List<ByteString> bodies = new CopyOnWriteArrayList<>();

    SpanCollector() {
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/v1/traces", exchange -> {
            bodies.add(ByteString.readFrom(exchange.getRequestBody()));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.start();
    }

    String url() {
        return "http://localhost:" + server.getAddress().getPort();
    }

    /** All bytes that were received. */
    String text() {
        return ByteString.copyFrom(bodies).toString(StandardCharsets.ISO_8859_1);
    }

    List<Exported> spans(String traceId) {
        return bodies.stream()
                .flatMap(request -> all(request, 1))
                .flatMap(resource -> all(resource, 2))
                .flatMap(scope -> all(scope, 2))
                .map(span -> new Exported(
                        hex(span, 1),
                        hex(span, 2),
                        one(span, 3).toStringUtf8(),
                        hex(span, 4),
                        one(span, 5).toStringUtf8()))
                .filter(span -> span.traceId.equals(traceId))
                .toList();
    }

    private static String hex(ByteString message, int field) {
        return HexFormat.of().formatHex(one(message, field).toByteArray());
    }

    private static ByteString one(ByteString message, int field) {
        return all(message, field).findFirst().orElse(ByteString.EMPTY);
    }

    private static Stream<ByteString> all(ByteString message, int field) {
        try {
            return UnknownFieldSet.parseFrom(message).getField(field).getLengthDelimitedList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
