package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.Run;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client at the port of another protocol is told which port it has reached. */
@Tag("integration")
final class WrongPortTest {
    private final int redisPort = RedisNodes.shared().node(0).redisPort();
    private final int mainPort = RedisNodes.shared().node(0).port();

    @ParameterizedTest
    @ValueSource(strings = {"get k", "put k v", "health", "cluster status"})
    void aCommandNamesTheRedisPort(String command) {
        Run run = Run.of((command + " -t 2s -e 127.0.0.1:" + redisPort).split(" ", -1));

        assertThat(run.err())
                .contains(redisPort + " is a Redis port", "--listen")
                .doesNotContain("again");
        assertThat(run.exitCode()).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis://127.0.0.1:%d", "redis://:secret@127.0.0.1:%d", "redis://127.0.0.1:%d/2"})
    void aRedisUrlNamesTheMainPort(String url) {
        Run run = Run.of("precheck", url.replace("%d", Integer.toString(mainPort)));

        assertThat(run.err()).contains("is the main port of a DotKV node", "--redis");
        assertThat(run.exitCode()).isEqualTo(4);
    }

    @Test
    void aRedisClientThatIgnoresTheErrorsOfItsHandshakeHearsOfTheMainPort() {
        try (RespClient client = RespClient.to(mainPort)) {
            client.send("CLIENT", "SETINFO", "LIB-NAME", "redis-py");
            client.send("CLIENT", "SETINFO", "LIB-VER", "5");
            assertThat(client.reply()).isEqualTo(client.reply());

            assertThat(client.text("GET", "k")).startsWith("-ERR This is the main port");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET", "POST"})
    void aBrowserHearsOfTheRedisPort(String method) throws Exception {
        try (HttpClient browser = HttpClient.newHttpClient()) {
            HttpResponse<String> response = browser.send(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + redisPort + "/health"))
                            .method(method, HttpRequest.BodyPublishers.noBody())
                            .build(),
                    HttpResponse.BodyHandlers.ofString());

            assertThat(response.statusCode()).isEqualTo(400);
            assertThat(response.body()).contains("This is the Redis port", "--listen");
        }
    }

    @Test
    void aTlsHandshakeAtAPlainRedisPortIsNotLeftWaiting() throws IOException {
        try (RespClient client = RespClient.to(redisPort)) {
            client.write("\026\003\001\000\100");

            assertThat(client.rest()).contains("no TLS", "--certs");
        }
    }

    @Test
    void aUrlWithTlsForAPlainPortIsToldItsScheme() {
        assertThat(Run.of("precheck", "rediss://127.0.0.1:" + redisPort).err()).contains("no TLS, so write redis://");
    }

    @Test
    void anInlineCommandOnAKeyThatLooksLikeAPathIsRun() throws IOException {
        try (RespClient client = RespClient.to(redisPort)) {
            client.write("GET /wrong-port\r\nQUIT\r\n");

            assertThat(client.rest()).isEqualTo("$-1\r\n+OK\r\n");
        }
    }
}
