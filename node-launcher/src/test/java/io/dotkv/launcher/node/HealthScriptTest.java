package io.dotkv.launcher.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The start script's own health check. It runs from a folder without jars, where Java could not answer. */
@Tag("integration")
class HealthScriptTest {
    private static final File SCRIPT = new File("src/main/dist/bin/dotkv");

    private final HttpServer server;

    HealthScriptTest() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    }

    private record Ended(int exitCode, String output) {}

    @BeforeEach
    void start() throws IOException {
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private static Ended run(String endpoint, String... options) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("bash", SCRIPT.getPath(), "health", "--endpoint", endpoint));
        command.addAll(List.of(options));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        return new Ended(process.exitValue(), output);
    }

    /** Like the port of a node with TLS, the server speaks no gRPC in plaintext. */
    private void answer(int status, String body) {
        server.createContext("/health", exchange -> {
            exchange.sendResponseHeaders(status, body.length());
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
    }

    private String endpoint() {
        return "localhost:" + server.getAddress().getPort();
    }

    @Test
    void aNodeThatServesIsToldByExitCodeAndWord() throws Exception {
        answer(200, "SERVING\n");
        assertThat(run(endpoint())).isEqualTo(new Ended(0, endpoint() + ": SERVING\n"));
    }

    @Test
    void theFirstEndpointOfTheEnvironmentIsTheDefault() throws Exception {
        answer(200, "SERVING\n");
        ProcessBuilder health = new ProcessBuilder("bash", SCRIPT.getPath(), "health");
        health.environment().put("DOTKV_ENDPOINT", endpoint() + ",other.invalid:1");
        assertThat(health.start().getInputStream()).hasContent(endpoint() + ": SERVING");
    }

    @Test
    void aNodeThatDoesNotServeIsToldToo() throws Exception {
        answer(503, "NOT_SERVING\n");
        assertThat(run(endpoint(), "-t", "5s")).isEqualTo(new Ended(4, endpoint() + ": NOT_SERVING\n"));
    }

    @Test
    void nobodyAtThePortIsUnavailable() throws Exception {
        String endpoint = endpoint();
        server.stop(0);
        assertThat(run(endpoint))
                .isEqualTo(new Ended(4, "dotkv: " + endpoint + " cannot be reached: nothing listens there.\n"));
    }

    @Test
    void aNodeThatHangsIsUnavailableWhenTheTimeIsOver() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Ended ended = run("localhost:" + silent.getLocalPort(), "--timeout", "500ms");
            assertThat(ended.exitCode()).isEqualTo(4);
            assertThat(ended.output()).contains("did not answer within 500ms");
        }
    }
}
