package io.dotkv.discovery;

import com.google.common.base.Ascii;
import com.google.common.base.Throwables;
import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import com.google.gson.annotations.SerializedName;
import com.google.gson.stream.JsonReader;
import java.io.IOException;
import java.io.StringReader;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Calls an etcd cluster through its JSON gateway. It stays with an endpoint until that fails, and then tries the next.
 * Connection and token are given up at each failure, so renewed files and expired tokens need no handling of their own.
 *
 * <p>Threading: one thread at a time, which it blocks; {@link #close} on any.
 */
final class EtcdGateway implements AutoCloseable {
    static final int MAX_BYTES = 1 << 20;

    private static final long ATTEMPT_MILLIS = 2_000;
    private static final int MAX_MESSAGE_CHARS = 200;
    private static final Gson GSON = new Gson();

    private final List<URI> endpoints;
    private final EtcdAccess access;
    private int current;
    private @Nullable HttpClient client;
    private boolean isClosed;

    /** Empty if etcd has no users. */
    private @Nullable String token;

    /** The fields of all responses that are used. The gateway leaves out those that are zero. */
    record Reply(
            @Nullable String token,
            @SerializedName("ID") long lease,
            @SerializedName("TTL") long seconds,
            @Nullable Reply result,
            @Nullable List<@Nullable Entry> kvs,
            @Nullable String message) {}

    /** Key and value are in Base64. */
    record Entry(@Nullable String key, @Nullable String value, long lease) {}

    /** The endpoint has answered, with an error. */
    private static final class Refused extends IOException {
        Refused(String message) {
            super(message);
        }
    }

    EtcdGateway(List<URI> endpoints, EtcdAccess access) {
        this.endpoints = endpoints;
        this.access = access;
    }

    /** Calls a method such as {@code kv/put}. It may be carried out more than once. */
    Reply call(String method, Map<String, ?> request) throws IOException, InterruptedException {
        List<String> failures = new ArrayList<>();
        while (failures.size() < endpoints.size()) {
            boolean hadLoggedIn = token != null;
            try {
                return post(method, request, login());
            } catch (IOException e) {
                disconnect();
                token = null;
                if (!(hadLoggedIn && e instanceof Refused)) {
                    failures.add("etcd at " + endpoints.get(current) + ": " + e.getMessage());
                    current = (current + 1) % endpoints.size();
                }
            }
        }
        throw new IOException(String.join("; ", failures));
    }

    private String login() throws IOException, InterruptedException {
        if (access.user().isEmpty()) {
            return "";
        }
        if (token == null) {
            token = authenticate(access.user().get());
        }
        return token;
    }

    private String authenticate(EtcdAccess.User user) throws IOException, InterruptedException {
        try {
            String given = post("auth/authenticate", Map.of("name", user.name(), "password", user.password()), "")
                    .token();
            if (given == null || !given.matches("\\p{Graph}+")) {
                throw new IOException("it gave no token");
            }
            return given;
        } catch (Refused e) {
            if (String.valueOf(e.getMessage()).contains("authentication is not enabled")) {
                return "";
            }
            throw e;
        }
    }

    private Reply post(String method, Map<String, ?> body, String authorization)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        endpoints.get(current).resolve("/v3/" + method))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(GSON.toJson(body)));
        if (!authorization.isEmpty()) {
            request.header("Authorization", authorization);
        }
        HttpResponse<String> response = send(request.build());
        Reply reply = parse(response.body());
        if (response.statusCode() != 200) {
            String why = reply == null || reply.message() == null ? response.body() : reply.message();
            String shown = Ascii.truncate(withoutSecrets(why), MAX_MESSAGE_CHARS, "...");
            throw new Refused("status " + response.statusCode() + ", "
                    + shown.replaceAll("\\P{Print}", " ").strip());
        }
        if (reply == null) {
            throw new IOException("the answer is not that of etcd's JSON gateway");
        }
        return reply;
    }

    /** A proxy may quote the request in its error. */
    private String withoutSecrets(String text) throws IOException {
        if (access.user().isEmpty()) {
            return text;
        }
        String password = access.user().get().password();
        String hidden = text.replace(GSON.toJson(password), "***").replace(password, "***");
        return token == null || token.isEmpty() ? hidden : hidden.replace(token, "***");
    }

    /** The first JSON value: a keep-alive is a stream. */
    private static @Nullable Reply parse(String body) {
        try {
            return GSON.fromJson(new JsonReader(new StringReader(body)), Reply.class);
        } catch (JsonParseException | NumberFormatException noReply) {
            return null;
        }
    }

    /** The time-out of a request would not cover its body. */
    private HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
        CompletableFuture<HttpResponse<String>> response =
                connect().sendAsync(request, BodyHandlers.limiting(BodyHandlers.ofString(), MAX_BYTES));
        try {
            return response.get(ATTEMPT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new IOException("no answer within " + ATTEMPT_MILLIS + " ms", e);
        } catch (ExecutionException e) {
            String why = Ascii.truncate(Throwables.getRootCause(e).toString(), MAX_MESSAGE_CHARS, "...");
            throw new IOException(
                    e.getCause() instanceof ConnectException ? "no connection" : why.replaceAll("\\P{Print}", " "), e);
        } finally {
            response.cancel(true);
        }
    }

    private HttpClient connect() throws IOException {
        synchronized (this) {
            if (client != null) {
                return client;
            }
        }
        HttpClient.Builder builder = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .proxy(HttpClient.Builder.NO_PROXY)
                .sslContext(access.tls());
        synchronized (this) {
            if (isClosed) {
                throw new IOException("the node stops");
            }
            client = builder.build();
            return client;
        }
    }

    private synchronized void disconnect() {
        if (client != null) {
            client.shutdownNow();
            client = null;
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        disconnect();
    }
}
