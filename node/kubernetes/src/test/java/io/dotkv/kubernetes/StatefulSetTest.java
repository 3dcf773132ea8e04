package io.dotkv.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.dotkv.cluster.api.state.MemberChange;
import io.dotkv.cluster.api.state.MemberRole;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a pod reads from an API server, which here returns what was last sent to a path. */
@Tag("integration")
class StatefulSetTest {
    private static final String SET = "/apis/apps/v1/namespaces/shop/statefulsets/db";
    private static final String NOTE = "/api/v1/namespaces/shop/configmaps/db-scale";

    private final Map<String, String> objects = new ConcurrentHashMap<>(Map.of(NOTE, "{}"));
    private final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();
    private HttpServer server;
    private KubernetesApi api;
    private StatefulSet set;

    @TempDir
    private Path folder = Path.of("");

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0, "/", this::answer);
        server.start();
        Files.writeString(folder.resolve("namespace"), "shop");
        Files.writeString(folder.resolve("token"), "valid\n");
        api = new KubernetesApi(
                client, URI.create("http://127.0.0.1:" + server.getAddress().getPort()), folder);
        set = new StatefulSet(api, "db");
    }

    @AfterEach
    void stop() {
        client.shutdownNow();
        server.stop(0);
    }

    private void answer(HttpExchange call) throws IOException {
        String path = call.getRequestURI().getPath();
        if (call.getRequestMethod().equals("PATCH")) {
            objects.put(path, new String(call.getRequestBody().readAllBytes(), UTF_8));
        }
        boolean isKnown = "Bearer valid".equals(call.getRequestHeaders().getFirst("Authorization"));
        byte[] body = objects.getOrDefault(path, "{\"message\":\"not found\"}").getBytes(UTF_8);
        call.sendResponseHeaders(!isKnown ? 401 : objects.containsKey(path) ? 200 : 404, body.length);
        try (call) {
            call.getResponseBody().write(body);
        }
    }

    private void specify(String uid, int generation, int replicas, int ready) {
        objects.put(SET, """
                {"metadata": {"uid": "%s", "generation": %d, "resourceVersion": "77"}, "spec": {"replicas": %d},
                 "status": {"observedGeneration": 4, "readyReplicas": %d, "currentRevision": "a", "updateRevision": "a"}}
                """.formatted(uid, generation, replicas, ready));
    }

    private int wanted(String uid, int generation, int replicas) throws Exception {
        specify(uid, generation, replicas, 3);
        return set.read().wanted();
    }

    private PodStart pod(int ordinal) {
        return new PodStart(api, new PodName("db", ordinal), folder.resolve("data"));
    }

    @Test
    void aRecallKeepsTheWantedNumberUntilSomebodyElseChangesTheSet() throws Exception {
        specify("u", 4, 3, 3);
        set.resize(set.read(), 4);
        assertThat(objects.get(SET + "/scale")).contains("\"resourceVersion\":\"77\"", "\"replicas\":4");
        assertThat(wanted("u", 5, 4)).isEqualTo(3);
        set.resize(set.read(), 5);
        assertThat(wanted("u", 5, 4)).as("the second write has failed").isEqualTo(3);
        assertThat(wanted("u", 6, 5)).isEqualTo(3);
        assertThat(wanted("u", 6, 6)).as("a user came first").isEqualTo(6);
        assertThat(wanted("u", 8, 5)).as("a user has scaled up later").isEqualTo(5);
        assertThat(wanted("other", 6, 5)).isEqualTo(5);
    }

    @Test
    void anUpdateAndADeletionAreSeen() throws Exception {
        specify("u", 4, 3, 2);
        assertThat(set.read()).isEqualTo(new Scale(3, 3, 2, false, new Scale.Version("u", 4, "77")));
        objects.compute(SET, (_, text) -> String.valueOf(text).replace("\"a\"}", "\"b\"}"));
        assertThat(set.read().isUpdating()).isTrue();
        specify("u", 5, 3, 2);
        assertThat(set.read().isUpdating()).isTrue();
        objects.compute(
                SET, (_, text) -> String.valueOf(text).replace("\"uid\"", "\"deletionTimestamp\":\"1\",\"uid\""));
        assertThat(set.read().wanted()).isZero();
    }

    @Test
    void anAnswerThatIsNoStatefulSetIsNeverTakenForAScale() throws IOException {
        assertThatThrownBy(set::read)
                .isInstanceOf(KubernetesApi.NoAccessException.class)
                .hasMessageEndingWith("404: not found");
        for (String answer : new String[] {"<html>", "[]", "{}", "{\"metadata\": 1}", "x".repeat(5 << 20)}) {
            objects.put(SET, answer);
            assertThatThrownBy(set::read).isExactlyInstanceOf(IOException.class);
        }
        specify("u", 4, 3, 3);
        Files.writeString(folder.resolve("token"), "expired");
        assertThatThrownBy(set::read).hasMessageContaining("401").hasMessageNotContaining("expired");
    }

    @Test
    void onlyFoundersStartBeforeAPodIsReadyAndAPodThatIsScaledAwayJoinsNot() throws Exception {
        specify("u", 4, 7, 0);
        assertThat(pod(2).obstacle(3)).isEmpty();
        assertThat(pod(3).obstacle(3)).isPresent();
        specify("u", 4, 7, 1);
        assertThat(pod(3).obstacle(3)).isEmpty();
        assertThat(pod(7).obstacle(3)).isPresent();
    }

    @Test
    void aMemberStartsInItsZoneWithoutTheApiServer() throws Exception {
        assertThat(pod(3).obstacle(3)).isPresent();
        objects.put("/api/v1/nodes/m1", "{\"metadata\": {\"labels\": {\"example.com/zone\": \"west\"}}}");
        assertThat(pod(3).zone("m1", "example.com/zone")).isEqualTo("west");
        assertThatThrownBy(() -> pod(3).zone("m1", "rack")).hasMessage("the Kubernetes node m1 has no label rack");

        MemberChange east =
                new MemberChange.SetRole(Clusters.node(3), Clusters.instance(3), new MemberRole("east", 1, false));
        PodVolumeTest.save(folder.resolve("data"), Clusters.changed(Clusters.of(4), east), Clusters.instance(3));
        assertThat(pod(3).obstacle(3)).isEmpty();
        assertThat(pod(3).zone("m2", "example.com/zone")).isEqualTo("east");
    }
}
