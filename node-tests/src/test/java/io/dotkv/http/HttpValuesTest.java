package io.dotkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.dotkv.http.DescribedApi.Answer;
import io.dotkv.launcher.node.SharedNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Plain and strict keys as resources of a real node. */
@Tag("integration")
@ExtendWith(SharedNode.class)
class HttpValuesTest {

    @AutoClose
    private final DescribedApi api = new DescribedApi();

    private static String raw(String request) throws IOException {
        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(), SharedNode.endpoint().port())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            // After a refusal the node waits for the rest of the request, so the end of the stream would come late.
            InputStream in = socket.getInputStream();
            StringBuilder head = new StringBuilder();
            while (head.indexOf("\r\n\r\n") < 0) {
                int next = in.read();
                assertThat(next).as("the byte after " + head).isNotNegative();
                head.append((char) next);
            }
            Matcher length = Pattern.compile("(?i)content-length: (\\d+)").matcher(head);
            byte[] body = length.find() ? in.readNBytes(Integer.parseInt(length.group(1))) : in.readAllBytes();
            return head + new String(body, StandardCharsets.UTF_8);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 1 << 20})
    void anyBytesComeBackAndAreNeverAPage(int size) {
        byte[] value = new byte[size];
        new Random(size).nextBytes(value);
        assertThat(api.call("PUT /v1/keys/page.html", value, "Content-Type", "text/html")
                        .status())
                .isEqualTo(204);
        Answer got = api.call("GET /v1/keys/page.html", "", "Accept", "text/html");
        assertThat(got.body().toByteArray()).isEqualTo(value);
        assertThat(got.header("content-type")).isEqualTo("application/octet-stream");
        assertThat(got.header("x-content-type-options")).isEqualTo("nosniff");
        assertThat(got.header("content-security-policy")).contains("sandbox");
        assertThat(api.send("HEAD /v1/keys/page.html", new byte[0]).header("content-length"))
                .isEqualTo("" + size);
    }

    @ParameterizedTest
    @CsvSource({
        "a/b//c/, a/b//c/",
        "a%2Fb, a/b",
        "a%20b+c, a b+c",
        "100%25, 100%",
        "../x/./y, ../x/./y",
        "%D0%BA%F0%9F%98%80, к😀",
        "к😀, к😀",
        "%3F%23, ?#"
    })
    void theRestOfThePathIsTheKey(String path, String key) throws IOException {
        assertThat(raw("PUT /v1/keys/" + path + " HTTP/1.0\r\nContent-Length: 1\r\n\r\nv"))
                .startsWith("HTTP/1.1 204");
        assertThat(SharedNode.keys()).containsExactly(ByteString.copyFromUtf8(key));
    }

    @Test
    void theLongestKeyOfAnyBytesFitsIntoAFirstRequest() {
        assertThat(api.call("PUT /v1/keys/" + "%FE".repeat(4096), "v").status()).isEqualTo(204);
        assertThat(api.call("GET /v1/keys/" + "%FE".repeat(4096)).summary()).isEqualTo("200 v");
        assertThat(api.call("GET /v1/keys/" + "%FE".repeat(4097)).summary()).isEqualTo("400 INVALID_REQUEST");
    }

    @Test
    void twoWritesWithOneTagAreSiblingsUntilAWriteWithTheirTag() {
        String first = api.call("PUT /v1/keys/cart", "a").header("etag");
        api.call("PUT /v1/keys/cart", "b", "If-Match", first);
        api.call("PUT /v1/keys/cart", new byte[] {-1}, "If-Match", first);
        Answer both = api.call("GET /v1/keys/cart");
        assertThat(both.status()).isEqualTo(300);
        assertThat(both.text()).contains("\"value\": \"b\"", "\"rawValue\": \"/w==\"");
        assertThat(api.call("PUT /v1/keys/cart?ifContext", "d", "If-Match", first)
                        .summary())
                .isEqualTo("412 CONDITION_FAILED");
        api.call("PUT /v1/keys/cart", "merged", "If-Match", both.header("etag"));
        assertThat(api.call("DELETE /v1/keys/cart", "", "If-Match", first).status())
                .isEqualTo(204);
        assertThat(api.call("GET /v1/keys/cart").summary()).isEqualTo("200 merged");
        api.call("DELETE /v1/keys/cart?consistency=all");
        assertThat(api.call("GET /v1/keys/cart").summary()).isEqualTo("404 KEY_NOT_FOUND");
    }

    @Test
    void siblingsThatExceedWhatGrpcClientsTakeComeWhole() {
        String first = api.call("PUT /v1/keys/large", "").header("etag");
        for (int sibling = 0; sibling < 5; sibling++) {
            api.call("PUT /v1/keys/large", String.valueOf(sibling).repeat(1 << 20), "If-Match", first);
        }
        assertThat(api.call("GET /v1/keys/large").json().getAsJsonArray("values"))
                .hasSize(5);
    }

    @Test
    void aWriteHasConditionsATimeToLiveAndARequestId() {
        assertThat(api.call("PUT /v1/keys/k", "a", "If-Match", "*").status()).isEqualTo(412);
        assertThat(api.call("PUT /v1/keys/k?ttl=2h", "a", "If-None-Match", "*").status())
                .isEqualTo(204);
        assertThat(api.call("PUT /v1/keys/k", "b", "If-None-Match", "*").status())
                .isEqualTo(412);
        assertThat(Instant.parse(api.call("GET /v1/keys/k").header("dotkv-expires-at")))
                .isBetween(Instant.now().plusSeconds(6_000), Instant.now().plusSeconds(7_201));
        for (String id : List.of("\"http-once\"", "http-once")) {
            api.call("POST /v1/types", "{'key': 'once', 'counter': {'add': 5}}", "Idempotency-Key", id);
        }
        assertThat(api.call("GET /v1/types?key=once").text()).contains("\"value\": \"5\"");
        assertThat(api.call("GET /v1/keys/once").text()).contains("COUNTER", "/v1/types");
    }

    @Test
    void aHeaderMarksARetryOfTheWriteWithThatId() {
        api.call("PUT /v1/keys/k", "a", "Idempotency-Key", "http-retry");

        assertThat(api.call("PUT /v1/keys/k", "a", "Idempotency-Key", "http-retry", "Dotkv-Retry", "true")
                        .status())
                .isEqualTo(204);
        assertThat(api.call("PUT /v1/keys/k", "b", "Idempotency-Key", "http-retry")
                        .summary())
                .isEqualTo("400 REQUEST_ID_REUSED");
    }

    @Test
    void ofConcurrentWritesWithOneVersionExactlyOneIsApplied() {
        String path = "/v1/strict/http/cas";
        String version =
                api.call("PUT " + path + "?ttl=1h", "0", "If-None-Match", "*").header("etag");
        assertThat(api.call("PUT " + path, "1", "If-None-Match", "*").header("etag"))
                .isEqualTo(version);
        assertThat(api.call("GET " + path, "", "If-None-Match", version).status())
                .isEqualTo(304);
        assertThat(api.call("GET " + path).header("dotkv-ttl")).endsWith("s");
        List<CompletableFuture<Answer>> writes = IntStream.range(0, 8)
                .mapToObj(each -> CompletableFuture.supplyAsync(
                        () -> api.call("PUT " + path, "" + each, "If-Match", version), Thread::startVirtualThread))
                .toList();
        List<Integer> statuses =
                writes.stream().map(write -> write.join().status()).toList();
        assertThat(statuses).containsOnly(204, 412).containsOnlyOnce(204);
        assertThat(api.call("GET " + path).summary()).isEqualTo("200 " + statuses.indexOf(204));
        assertThat(api.call("DELETE " + path, "", "If-Match", version).status()).isEqualTo(412);
        assertThat(api.call("DELETE " + path, "", "If-Match", "*").status()).isEqualTo(204);
        assertThat(api.call("GET " + path).summary()).isEqualTo("404 KEY_NOT_FOUND");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PUT /v1/keys/               | Accept: */*              | 400 | key
            PUT /v1/keys/100%           | Accept: */*              | 400 | %25
            PUT /v1/keys/k?tll=1        | Accept: */*              | 400 | consistency, ttl
            PUT /v1/keys/k?ttl=soon     | Accept: */*              | 400 | 10m
            PUT /v1/keys/k?ttl=1&ttl=2  | Accept: */*              | 400 | twice
            PUT /v1/keys/k?consistency=most | Accept: */*          | 400 | one, two, quorum
            PUT /v1/keys/k?timeout=0    | Accept: */*              | 400 | 1ms
            PUT /v1/keys/k              | If-Match: "nonsense"     | 400 | MALFORMED_TOKEN
            PUT /v1/keys/k              | If-Match: "a", "b"       | 400 | one earlier answer
            PUT /v1/keys/k              | Content-Range: bytes 0-0 | 400 | as a whole
            PUT /v1/keys/k              | Content-Encoding: gzip   | 415 | as it is
            PUT /v1/keys/k              | Origin: http://a.example | 403 | FOREIGN_ORIGIN
            PUT /v1/keys/k              | Host: a.example          | 403 | --http-hosts
            PUT /v1/strict/%FF          | Accept: */*              | 400 | UTF-8
            PUT /v1/strict/k            | If-Match: "x"            | 400 | number
            POST /v1/keys/k             | Accept: */*              | 405 | allow: GET, PUT, DELETE
            DELETE /v1/keys/k           | Accept: */*              | 400 | no body
            PUT /v1/key/k               | Accept: */*              | 404 | NO_ROUTE
            PUT /v1/keys/k              | no header                | 400 | not valid HTTP
            """)
    void aBadRequestIsExplainedAndWritesNothing(String line, String header, int status, String hint)
            throws IOException {
        assertThat(raw(line + " HTTP/1.0\r\n" + header + "\r\nContent-Length: 1\r\n\r\nv"))
                .startsWith("HTTP/1.1 " + status)
                .contains("application/problem+json", "NOT_APPLIED", hint);
        assertThat(SharedNode.keys()).isEmpty();
    }

    @Test
    void aValueOverTheLimitIsRefusedAnnouncedOrNot() throws IOException {
        assertThat(raw("PUT /v1/keys/k HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 1048577\r\n\r\n"))
                .startsWith("HTTP/1.1 413");
        assertThat(raw("PUT /v1/keys/k HTTP/1.1\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n100001\r\n"
                        + "v".repeat(0x100001) + "\r\n0\r\n\r\n"))
                .startsWith("HTTP/1.1 413");
        assertThat(SharedNode.keys()).isEmpty();
    }
}
