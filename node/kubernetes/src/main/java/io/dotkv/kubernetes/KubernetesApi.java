package io.dotkv.kubernetes;

import com.google.common.net.HostAndPort;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Calls the API server with the service account of this pod. A call blocks for at most 5 s. Any thread. */
public final class KubernetesApi {
    private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");
    private static final long CALL_SECONDS = 5;
    private static final int MAX_ANSWER_BYTES = 4 << 20;

    private final HttpClient client;
    private final URI server;
    private final Path token;
    private final String namespace;

    /** The object is missing, or this pod may not use it. The removal of a release causes either. */
    static final class NoAccessException extends IOException {
        NoAccessException(String message) {
            super(message);
        }
    }

    /** @param account a folder with the files {@code token} and {@code namespace} */
    KubernetesApi(HttpClient client, URI server, Path account) throws IOException {
        this.client = client;
        this.server = server;
        this.token = account.resolve("token");
        this.namespace = Files.readString(account.resolve("namespace")).strip();
    }

    /** The server that the kubelet names in the environment of a container. */
    public static KubernetesApi ofPod(Map<String, String> environment) throws IOException {
        String host = environment.getOrDefault("KUBERNETES_SERVICE_HOST", "");
        String port = environment.getOrDefault("KUBERNETES_SERVICE_PORT", "");
        if (host.isEmpty() || !port.matches("[0-9]{1,5}")) {
            throw new IOException("this is no pod: KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT are not set");
        }
        if (!Files.isDirectory(ACCOUNT)) {
            throw new IOException("the pod has no service account in " + ACCOUNT);
        }
        HttpClient client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .proxy(HttpClient.Builder.NO_PROXY)
                .sslContext(trusting(ACCOUNT.resolve("ca.crt")))
                .build();
        return new KubernetesApi(
                client, URI.create("https://" + HostAndPort.fromParts(host, Integer.parseInt(port))), ACCOUNT);
    }

    private static SSLContext trusting(Path authorities) throws IOException {
        try (InputStream file = Files.newInputStream(authorities)) {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate authority : CertificateFactory.getInstance("X.509").generateCertificates(file)) {
                store.setCertificateEntry(Integer.toString(store.size()), authority);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException(authorities + " has no usable certificates: " + e.getMessage(), e);
        }
    }

    String namespace() {
        return namespace;
    }

    JsonObject get(String path) throws IOException, InterruptedException {
        return send(request(path).build());
    }

    /** Applies a JSON merge patch. */
    void patch(String path, JsonElement patch) throws IOException, InterruptedException {
        var _ = send(request(path)
                .header("Content-Type", "application/merge-patch+json")
                .method("PATCH", HttpRequest.BodyPublishers.ofString(patch.toString()))
                .build());
    }

    /** The text or number at a path of fields. */
    static Optional<String> field(JsonObject object, String... path) {
        JsonElement found = object;
        for (String name : path) {
            found = found instanceof JsonObject parent ? parent.get(name) : null;
        }
        return Optional.ofNullable(found).filter(JsonElement::isJsonPrimitive).map(JsonElement::getAsString);
    }

    /** The kubelet renews the token in its file. */
    private HttpRequest.Builder request(String path) throws IOException {
        return HttpRequest.newBuilder(server.resolve(path))
                .header("Authorization", "Bearer " + Files.readString(token).strip())
                .header("Accept", "application/json")
                .header("User-Agent", "dotkv");
    }

    private JsonObject send(HttpRequest request) throws IOException, InterruptedException {
        String call = request.method() + " " + request.uri();
        Future<HttpResponse<String>> pending =
                client.sendAsync(request, BodyHandlers.limiting(BodyHandlers.ofString(), MAX_ANSWER_BYTES));
        try {
            HttpResponse<String> response = pending.get(CALL_SECONDS, TimeUnit.SECONDS);
            Optional<JsonObject> body = parsed(response.body());
            String refusal = call + " ended with status " + response.statusCode() + ": "
                    + body.flatMap(status -> field(status, "message")).orElse("the answer is not one of Kubernetes");
            return switch (response.statusCode()) {
                case 200 -> body.orElseThrow(() -> new IOException(refusal));
                case 401, 403, 404 -> throw new NoAccessException(refusal);
                default -> throw new IOException(refusal);
            };
        } catch (ExecutionException e) {
            throw new IOException(call + " failed: " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new IOException(call + " got no answer in " + CALL_SECONDS + " s", e);
        } finally {
            pending.cancel(true);
        }
    }

    private static Optional<JsonObject> parsed(String text) {
        try {
            return JsonParser.parseString(text) instanceof JsonObject object ? Optional.of(object) : Optional.empty();
        } catch (JsonParseException malformed) {
            return Optional.empty();
        }
    }
}
