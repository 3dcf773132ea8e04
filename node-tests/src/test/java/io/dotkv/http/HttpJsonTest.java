package io.dotkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.dotkv.http.DescribedApi.Answer;
import io.dotkv.http.route.ApiRoute;
import io.dotkv.launcher.node.SharedNode;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The JSON routes of a real node, and the documents that describe them. */
@Tag("integration")
@ExtendWith(SharedNode.class)
class HttpJsonTest {

    @AutoClose
    private final DescribedApi api = new DescribedApi();

    private JsonObject ok(String line, String body) {
        Answer answer = api.call(line, body);
        assertThat(answer.status()).as("%s: %s", line, answer.text()).isEqualTo(200);
        return answer.json();
    }

    @Test
    void theDocumentAndTheReferenceHaveEveryRoute() throws IOException {
        Set<String> routes = ApiRoute.all().stream().map(ApiRoute::toString).collect(Collectors.toSet());
        List<String> described = new ArrayList<>();
        List<String> ids = new ArrayList<>();
        api.document()
                .getAsJsonObject("paths")
                .asMap()
                .forEach((path, methods) -> methods.getAsJsonObject().asMap().forEach((method, operation) -> {
                    described.add(method.toUpperCase(Locale.ROOT) + " " + path);
                    ids.add(operation.getAsJsonObject().get("operationId").getAsString());
                    assertThat(operation.getAsJsonObject().get("description").getAsString())
                            .as(path)
                            .isNotEmpty();
                }));
        assertThat(described)
                .containsExactlyInAnyOrderElementsOf(routes.stream()
                        .filter(route -> !route.endsWith("/demo"))
                        .toList());
        assertThat(ids).doesNotHaveDuplicates();
        assertThat(api.document().toString()).doesNotContain("\"description\":\"\"", "`: \\n");
        Pattern.compile("\\{?\"\\$ref\":\"[^\"]*\"")
                .matcher(api.document().toString())
                .results()
                .forEach(found -> assertThat(api.resolved(
                                JsonParser.parseString("{" + found.group().replace("{", "") + "}")))
                        .isNotNull());
        assertThat(Files.readAllLines(Path.of("../docs/reference/http.md")))
                .filteredOn(line -> line.matches("\\| `[A-Z]+ /v1/.*"))
                .containsExactlyInAnyOrderElementsOf(ApiRoute.all().stream()
                        .map(route -> "| `%s` | %s | `%s` |"
                                .formatted(
                                        route,
                                        ApiRoute.schemaOf(route.rpc())
                                                .getService()
                                                .getName(),
                                        route.rpc().getBareMethodName()))
                        .toList());
        assertThat(api.send("POST /v1/demo", new byte[0]).summary()).isEqualTo("404 NO_ROUTE");
    }

    /** Some are answered, and some are refused as invalid. */
    @Test
    void everyRouteThatReadsAnswersAnEmptyRequestAsDescribed() {
        for (ApiRoute<?, ?> route : ApiRoute.all()) {
            if (route.isRead() && !route.streams() && !route.path().endsWith("/demo")) {
                Answer answer = api.call(route.toString().replace(ApiRoute.KEY, "nothing"));
                assertThat(answer.status()).as("%s: %s", route, answer.text()).isIn(200, 400, 404, 409);
            }
        }
    }

    @Test
    void aBatchHasAResultForEachPartAndAScanGoesPageByPage() {
        JsonObject written = ok(
                "POST /v1/batch/put",
                "{'puts': [{'key': 'a/1', 'value': '1'}, {'key': 'a/2', 'rawValue': '/w=='}, {'key': 'a/3', 'value': '3', 'context': 'x'}]}");
        assertThat(written.getAsJsonArray("results"))
                .extracting(result -> result.getAsJsonObject().has("put"))
                .containsExactly(true, true, false);
        assertThat(written.toString()).contains("MALFORMED_TOKEN");
        JsonObject first = ok("GET /v1/keys?prefix=a/&pageSize=1", "");
        assertThat(first.toString()).contains("a/1").doesNotContain("a/2");
        assertThat(ok(
                                "GET /v1/keys?prefix=a%2F&page_size=1&pageToken="
                                        + first.get("nextPageToken").getAsString(),
                                "")
                        .toString())
                .contains("a/2", "/w==");
        assertThat(ok("GET /v1/explain?key=a/1", "").getAsJsonArray("replicas")).hasSize(1);
        ok("POST /v1/batch/delete", "{'deletes': [{'key': 'a/1'}]}");
        assertThat(ok("POST /v1/batch/get", "{'gets': [{'key': 'a/1'}]}").toString())
                .contains("NOT_FOUND");
    }

    @Test
    void typesAndCollectionsAreJson() {
        ok("POST /v1/types", "{'key': 'm', 'ttl': '60s', 'map': {'fields': {'tags': {'set': {'add': ['x']}}}}}");
        assertThat(ok("GET /v1/types?key=m", "").toString()).contains("\"tags\":{\"set\":{\"elements\":[\"x\"]");
        ok(
                "POST /v1/collections/add",
                "{'key': 'z', 'kind': 'SORTED_SET', 'elements': [{'member': 'a', 'score': 1.5}, {'member': 'b', 'score': 'Infinity'}]}");
        assertThat(ok("GET /v1/collections/scan?key=z&kind=sorted_set&aboveScore=1.5", "")
                        .get("elements")
                        .toString())
                .isEqualTo("[{\"member\":\"b\",\"score\":\"Infinity\"}]");
        assertThat(api.call("POST /v1/collections/pop", "{'key': 'z', 'kind': 'LIST'}")
                        .summary())
                .isEqualTo("409 WRONG_KIND");
    }

    @Test
    void aPopWhoseAnswerNeedsAReservationRemovesOneElement() {
        String large = "j".repeat(200_000);
        ok("POST /v1/collections/add", "{'key': 'jobs', 'kind': 'LIST', 'elements': [{'value': '" + large + "'}]}");
        ok("POST /v1/collections/add", "{'key': 'jobs', 'kind': 'LIST', 'elements': [{'value': 'next'}]}");

        assertThat(ok("POST /v1/collections/pop", "{'key': 'jobs', 'kind': 'LIST'}")
                        .toString())
                .contains(large);
        assertThat(ok("POST /v1/collections/pop", "{'key': 'jobs', 'kind': 'LIST'}")
                        .toString())
                .contains("next");
    }

    @Test
    void sequencesAndLocksAreJson() {
        long first = ok("POST /v1/sequences", "{'name': 'http'}").get("first").getAsLong();
        assertThat(ok("POST /v1/sequences", "{'name': 'http'}").get("first").getAsLong())
                .isGreaterThan(first);
        String lease = ok("POST /v1/leases", "{'ttl': '60s'}").get("lease").getAsString();
        String other = ok("POST /v1/leases", "{'ttl': '60s'}").get("lease").getAsString();
        assertThat(ok("POST /v1/locks", "{'name': 'http', 'lease': '" + lease + "'}")
                        .get("acquired")
                        .getAsBoolean())
                .isTrue();
        assertThat(ok("POST /v1/locks", "{'name': 'http', 'lease': '" + other + "'}")
                        .get("acquired")
                        .getAsBoolean())
                .isFalse();
        ok("DELETE /v1/locks?name=http&lease=" + URLEncoder.encode(lease, StandardCharsets.UTF_8), "");
        assertThat(ok("GET /v1/locks/holders?name=http", "").getAsJsonArray("holders"))
                .isEmpty();
    }

    @Test
    void aWatchResumesBehindItsLastEvent() {
        String watch = "GET /v1/watch?prefix=w/&fromBeginning&untilCaughtUp";
        api.call("PUT /v1/keys/w/old", "line\n\nevent: forged");
        String events = api.call(watch).text();
        assertThat(events)
                .contains("\"key\":\"w/old\"")
                .endsWith("event: end\ndata: {}\n\n")
                .doesNotContain("\nevent: forged");
        api.call("PUT /v1/keys/w/new", "v");
        String last = events.lines()
                .filter(line -> line.startsWith("id: "))
                .toList()
                .getLast()
                .substring(4);
        assertThat(api.call(watch, "", "Last-Event-ID", last).text())
                .contains("w/new")
                .doesNotContain("w/old");
        assertThat(api.call("GET /v1/watch?group=g").summary()).isEqualTo("400 INVALID_REQUEST");
        assertThat(api.call(watch, "", "Last-Event-ID", "cut").summary()).isEqualTo("400 MALFORMED_TOKEN");
        assertThat(api.call("POST /v1/watch?timeout=300ms", "{'key': 'w/none'}").text())
                .contains("\"reason\":\"DEADLINE\"");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {key: 'k'}                  | not valid JSON
            {'key': 'k'} {}             | not valid JSON
            {'key': 'k', 'key': 'l'}    | twice
            {'key': '\\ud800'}          | surrogate
            {'kee': 'k'}                | kee
            []                          | UpdateRequest
            {'key': 'k', 'ttl': 'soon'} | soon
            """)
    void badJsonIsExplained(String body, String hint) {
        Answer answer = api.call("POST /v1/types", body);
        assertThat(answer.summary()).isEqualTo("400 INVALID_REQUEST");
        assertThat(answer.text()).contains(hint);
    }

    @ParameterizedTest
    @CsvSource({"True, false", "1, false", "FALSE, true", "0, true"})
    void aFlagIsTakenAsLanguagesPrintIt(String flag, boolean hasValue) {
        api.call("PUT /v1/keys/flag/k", "the value");
        Answer answer = api.call("GET /v1/keys?prefix=flag/&keysOnly=" + flag);
        assertThat(answer.text()).contains("flag/k");
        assertThat(answer.text().contains("the value")).isEqualTo(hasValue);
        assertThat(api.call("GET /v1/keys?keysOnly=perhaps").text()).contains("must be true or false");
    }

    @Test
    void theServerOfTheDocumentKeepsThePathOfAProxy() {
        JsonObject server = api.document().getAsJsonArray("servers").get(0).getAsJsonObject();
        assertThat(URI.create("https://proxy/dotkv/openapi.json")
                        .resolve(server.get("url").getAsString()))
                .hasToString("https://proxy/dotkv/");
    }

    @Test
    void everyResponseHasADate() {
        for (String path : List.of("/", "/health", "/none", "/v1/keys/none", "/v1/watch?key=k&untilCaughtUp")) {
            assertThat(api.send("GET " + path, new byte[0]).header("date"))
                    .as(path)
                    .matches("\\w{3}, \\d\\d \\w{3} \\d{4} \\d\\d:\\d\\d:\\d\\d GMT");
        }
    }

    @Test
    void anIdempotencyKeyIsNeverIgnored() {
        assertThat(api.call("POST /v1/batch/put", "{}", "Idempotency-Key", "a").text())
                .contains("each write a requestId");
        assertThat(api.call("POST /v1/types", "{'requestId': 'b'}", "Idempotency-Key", "a")
                        .text())
                .contains("differ");
    }

    @Test
    void theMarkOfARetryNeedsOneWriteWithAnId() {
        assertThat(api.call("POST /v1/batch/put", "{}", "Dotkv-Retry", "true").text())
                .contains("set retry in each write");
        assertThat(api.call("PUT /v1/keys/k", "v", "Dotkv-Retry", "true").text())
                .contains("needs the Idempotency-Key");
        assertThat(api.call("PUT /v1/keys/k", "v", "Dotkv-Retry", "maybe").text())
                .contains("must be true or false");
    }

    @Test
    void theConsoleHasAStrictPolicyAndNoOtherResourceIsServed() {
        Answer page = api.send("GET /", new byte[0], "Accept", "text/html");
        assertThat(page.header("content-security-policy"))
                .contains("default-src 'none'", "frame-ancestors 'none'", "'sha256-")
                .doesNotContain("unsafe");
        assertThat(api.send("GET /", new byte[0], "Accept", "text/html", "If-None-Match", page.header("etag"))
                        .status())
                .isEqualTo(304);
        assertThat(api.send("GET /", new byte[0]).text()).contains("curl");
        for (String library : List.of("preact.js", "hooks.js", "uplot.js", "uplot.css")) {
            assertThat(api.send("GET /console/lib/" + library, new byte[0]).status())
                    .isEqualTo(200);
        }
        for (String other :
                List.of("ConsolePages.class", "../http/openapi/openapi-base.json", "index.html", "none.js")) {
            assertThat(api.send("GET /console/" + other, new byte[0]).status()).isEqualTo(404);
        }
    }
}
