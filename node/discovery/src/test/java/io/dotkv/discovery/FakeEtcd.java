package io.dotkv.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.dotkv.discovery.EtcdGateway.Entry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** The part of etcd's JSON gateway that a node uses, on loopback. Leases end only when they are told to. */
final class FakeEtcd implements AutoCloseable {
    final List<String> calls = new CopyOnWriteArrayList<>();

    /** Empty if it has no users. */
    volatile String password = "";

    volatile String token = "first.1";

    /** Sent in the place of each answer. */
    volatile @Nullable String garbage;

    volatile boolean isSilent;

    private final NavigableMap<String, Entry> entries = new ConcurrentSkipListMap<>();
    private final Set<Long> leases = ConcurrentHashMap.newKeySet();
    private final HttpServer server;
    private long lastLease = Long.MAX_VALUE - 1000;

    FakeEtcd() {
        try {
            server = HttpServer.create(
                    new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0, "/v3/", this::handle);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.start();
    }

    String seed(String prefix) {
        return "etcd:http://127.0.0.1:" + server.getAddress().getPort() + prefix;
    }

    Set<String> keys() {
        return entries.keySet();
    }

    void put(String key, String value) {
        Base64.Encoder base64 = Base64.getEncoder();
        entries.put(
                key,
                new Entry(base64.encodeToString(key.getBytes(UTF_8)), base64.encodeToString(value.getBytes(UTF_8)), 0));
    }

    synchronized void loseAll() {
        leases.clear();
        entries.clear();
    }

    private synchronized void handle(HttpExchange exchange) throws IOException {
        String method = exchange.getRequestURI().getPath().substring("/v3/".length());
        String text = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        JsonObject request = JsonParser.parseString(text).getAsJsonObject();
        calls.add(method);
        if (isSilent) {
            return;
        }
        boolean isAllowed = method.equals("auth/authenticate")
                ? request.get("password").getAsString().equals(password)
                : password.isEmpty()
                        || token.equals(exchange.getRequestHeaders().getFirst("Authorization"));
        String why = password.isEmpty() ? "etcdserver: authentication is not enabled" : "denied:\n" + text;
        String answer = garbage != null
                ? garbage
                : new Gson().toJson(isAllowed ? answer(method, request) : Map.of("message", why));
        try (exchange) {
            exchange.sendResponseHeaders(isAllowed ? 200 : 401, 0);
            exchange.getResponseBody().write(answer.getBytes(UTF_8));
        }
    }

    private Map<String, ?> answer(String method, JsonObject request) {
        switch (method) {
            case "auth/authenticate" -> {
                return Map.of("token", token);
            }
            case "lease/grant" -> {
                leases.add(++lastLease);
                return Map.of("ID", Long.toString(lastLease));
            }
            case "lease/keepalive" -> {
                return Map.of(
                        "result", leases.contains(request.get("ID").getAsLong()) ? Map.of("TTL", "15") : Map.of());
            }
            case "kv/range" -> {
                String end = request.has("range_end") ? text(request, "range_end") : text(request, "key") + "\0";
                return Map.of(
                        "kvs",
                        List.copyOf(entries.subMap(text(request, "key"), end).values()));
            }
            case "kv/put" -> entries.put(text(request, "key"), new Gson().fromJson(request, Entry.class));
            default ->
                entries.values()
                        .removeIf(entry -> entry.lease() == request.get("ID").getAsLong());
        }
        return Map.of();
    }

    private static String text(JsonObject request, String field) {
        return new String(Base64.getDecoder().decode(request.get(field).getAsString()), UTF_8);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
