package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.Run;
import io.dotkv.net.Passwords;
import io.grpc.Status;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Three real nodes with a password, and without TLS. */
@Tag("acceptance")
@Nodes(3)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Execution(ExecutionMode.SAME_THREAD)
final class PasswordTest {
    private static final String FIRST = "grüne: Äpfel";
    private static final String SECOND = "second-secret";
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir
    static Path folder;

    private final List<RunningNode> nodes = new ArrayList<>();
    private final int metricsPort = RunningNode.freePort();
    private final HttpClient http = HttpClient.newHttpClient();

    @BeforeAll
    void start() throws IOException {
        setPasswords(FIRST);
        List<Integer> ports = Stream.generate(RunningNode::freePort).limit(3).toList();
        String seeds = ports.stream().map(port -> "localhost:" + port).collect(Collectors.joining(","));
        for (int port : ports) {
            nodes.add(new RunningNode(
                            "n" + (nodes.size() + 1),
                            port,
                            folder,
                            "--seeds=" + seeds,
                            "--expect=3",
                            "--partitions=8",
                            "--insecure",
                            "--metrics=127.0.0.1:" + (nodes.isEmpty() ? metricsPort : 0),
                            "--password-file=" + folder.resolve("passwords"))
                    .withRedis()
                    .start());
        }
        nodes.forEach(RunningNode::awaitServing);
        run(0, "put secret hidden");
    }

    @AfterAll
    void stop() {
        http.close();
        nodes.forEach(RunningNode::close);
    }

    /** As an editor on Windows writes it. */
    private static void setPasswords(String... all) throws IOException {
        Path next = Files.writeString(folder.resolve("next"), "\uFEFF" + String.join("\r\n", all) + "\r\n");
        Files.move(next, folder.resolve("passwords"), StandardCopyOption.ATOMIC_MOVE);
    }

    private Run run(int exitCode, String line) {
        return runWith(folder.resolve("passwords"), exitCode, line);
    }

    private Run runWith(Path password, int exitCode, String line) {
        Run run = Run.of((line + " -t 30s --password-file " + password + " -e "
                        + nodes.getFirst().endpoint())
                .split(" ", -1));
        assertThat(run.exitCode()).as("%s: %s", line, run.err()).isEqualTo(exitCode);
        return run;
    }

    private HttpResponse<String> request(String method, String url, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + url))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(method.matches("P.*") ? "{}" : ""));
        return http.send(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static String answerTo(RunningNode node, String password) {
        try (RespClient client = node.connectRedis()) {
            return client.text("AUTH", password);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    @Order(1)
    void eachRpcIsRefusedWithoutIt() throws Exception {
        List<String> answered = AccessControlTest.rpcs().keySet().stream()
                .filter(rpc -> !rpc.startsWith("dotkv.demo."))
                .filter(rpc -> AccessControlTest.call(nodes.getFirst().channel(), rpc, new byte[0])
                                .getCode()
                        != Status.Code.UNAUTHENTICATED)
                .toList();

        assertThat(answered).isSubsetOf("dotkv.security.v1.SecurityService/Join");
    }

    @Test
    @Order(1)
    void eachRouteAndTheMetricsAreRefusedWithoutIt() throws Exception {
        String node = nodes.getFirst().endpoint();
        JsonObject paths = JsonParser.parseString(
                        request("GET", node + "/openapi.json").body())
                .getAsJsonObject()
                .getAsJsonObject("paths");
        List<String> answered = new ArrayList<>();
        for (String path : paths.keySet()) {
            for (String method : paths.getAsJsonObject(path).keySet()) {
                if (method.matches("get|put|post|patch|delete")
                        && request(method.toUpperCase(Locale.ROOT), node + path.replaceAll("\\{[^}]*}", "1"))
                                        .statusCode()
                                != 401) {
                    answered.add(path);
                }
            }
        }

        assertThat(paths.size()).isGreaterThan(20);
        assertThat(answered).isSubsetOf("/health");
        String metrics = "127.0.0.1:" + metricsPort + "/metrics";
        assertThat(request("GET", metrics).statusCode()).isEqualTo(401);
        for (String url : List.of(metrics, node + "/v1/keys/secret")) {
            assertThat(request("GET", url, "Authorization", Passwords.header(FIRST))
                            .statusCode())
                    .isEqualTo(200);
            assertThat(request("GET", url, "Authorization", "Basic %%%").statusCode())
                    .isEqualTo(401);
        }
    }

    @Test
    @Order(1)
    void eachCommandIsRefusedWithoutIt() throws IOException {
        try (RespClient known = nodes.getFirst().connectRedis()) {
            assertThat(known.text("AUTH", "default", FIRST)).isEqualTo("OK");
            List<String> answered = new ArrayList<>();
            for (Object name : (List<?>) Objects.requireNonNull(known.call("COMMAND", "LIST"))) {
                for (int words = 0; words < 8 && !name.toString().contains("|"); words++) {
                    try (RespClient stranger = nodes.getFirst().connectRedis()) {
                        String reply =
                                stranger.text(Stream.concat(Stream.of(name), Collections.nCopies(words, "1").stream())
                                        .toArray());
                        if (!reply.contains("wrong number")) {
                            answered.add(reply.contains("NOAUTH") ? "" : name.toString());
                            break;
                        }
                    }
                }
            }

            assertThat(answered).hasSizeGreaterThan(200).isSubsetOf("", "auth", "quit", "reset");
        }
    }

    @Test
    @Order(2)
    void aUserWithATokenHasOnlyItsRoles() throws IOException {
        run(0, "user create web");
        run(0, "role grant web read-write cart:");
        Path token = Files.writeString(
                folder.resolve("token"), run(0, "token create web").out());

        runWith(token, 0, "put cart:1 apples");
        assertThat(runWith(token, 6, "get secret").err()).contains("User web lacks");
        assertThat(run(0, "security status").out()).containsPattern("n3 +password");
        assertThat(Run.of(
                                "security",
                                "enable",
                                "--password-file",
                                folder.resolve("passwords").toString(),
                                "-e",
                                nodes.getFirst().endpoint())
                        .exitCode())
                .isNotZero();
    }

    @Test
    @Order(3)
    void itChangesWithoutAnErrorAndAppearsInNoLog() throws IOException {
        try (RespClient client = nodes.getLast().connectRedis()) {
            assertThat(client.text("AUTH", FIRST)).isEqualTo("OK");
            long[] count = {0};
            Runnable work = () -> assertThat(client.call("EVAL", "return redis.call('incr', KEYS[1])", 1, "count"))
                    .isEqualTo(++count[0]);
            List<List<String>> steps = List.of(List.of(FIRST, SECOND), List.of(SECOND, FIRST), List.of(SECOND));
            for (List<String> step : steps) {
                setPasswords(step.toArray(String[]::new));
                Calls.await(PATIENCE, "all have read " + step, () -> {
                    work.run();
                    return nodes.stream()
                            .allMatch(node -> linesWith(node, "password file has changed") > steps.indexOf(step));
                });
            }
            nodes.getFirst().kill();
            nodes.getFirst().start().awaitServing();
            work.run();
        }

        assertThat(answerTo(nodes.getLast(), FIRST)).contains("WRONGPASS");
        assertThat(run(0, "get secret -o raw").out()).contains("hidden");
        assertThat(linesWith(nodes.getLast(), "is not encrypted")).isOne();
        String config = run(0, "node-config get").out();
        try (Stream<Path> files = Files.walk(folder)) {
            List<String> texts = new ArrayList<>(List.of(config));
            nodes.forEach(node -> texts.addAll(node.logLines()));
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".jsonl")).toList()) {
                texts.add(Files.readString(file));
            }
            assertThat(texts)
                    .noneMatch(text ->
                            Stream.of(FIRST, SECOND, Passwords.header(SECOND)).anyMatch(text::contains));
        }
    }

    private static long linesWith(RunningNode node, String text) {
        return node.logLines().stream().filter(line -> line.contains(text)).count();
    }

    @Test
    @Order(4)
    void guessesAreSlowedButARepeatedWrongPasswordOrUnknownTokensShutNobodyOut() throws IOException {
        RunningNode node = nodes.get(1);
        try (RespClient before = node.connectRedis()) {
            assertThat(before.text("AUTH", SECOND)).isEqualTo("OK");
            assertThat(IntStream.range(0, 50).mapToObj(_ -> answerTo(node, "outdated")))
                    .allMatch(each -> each.contains("WRONGPASS"));
            assertThat(IntStream.range(0, 50).mapToObj(_ -> answerTo(node, "dotkv_" + UUID.randomUUID())))
                    .allMatch(each -> each.contains("WRONGPASS"));
            assertThat(answerTo(node, SECOND)).isEqualTo("OK");

            Calls.await(
                    "a guess is not checked",
                    () -> IntStream.range(0, 30)
                            .mapToObj(_ -> answerTo(node, UUID.randomUUID().toString()))
                            .anyMatch(each -> each.contains("TOO_MANY_GUESSES")));

            assertThat(before.text("AUTH", SECOND)).isEqualTo("OK");
            assertThat(before.text("SET", "after", "guesses")).isEqualTo("OK");
            Calls.await(
                    "the address may try again", () -> answerTo(node, SECOND).equals("OK"));
        }
    }
}
