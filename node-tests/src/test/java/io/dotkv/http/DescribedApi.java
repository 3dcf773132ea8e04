package io.dotkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.dotkv.launcher.node.SharedNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Calls the HTTP API of the {@link SharedNode}, and checks each answer against the node's OpenAPI document. */
final class DescribedApi implements AutoCloseable {

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static @Nullable JsonObject described;

    record Answer(int status, HttpHeaders headers, ByteString body) {

        String text() {
            return body.toStringUtf8();
        }

        JsonObject json() {
            return JsonParser.parseString(text()).getAsJsonObject();
        }

        String header(String name) {
            return headers.firstValue(name).orElseThrow();
        }

        /** The status, and the reason of a problem or else the body. */
        String summary() {
            return (status + " " + (status >= 400 ? json().get("reason").getAsString() : text())).strip();
        }
    }

    JsonObject document() {
        if (described == null) {
            described = send("GET /openapi.json", new byte[0]).json();
        }
        return described;
    }

    /** @param line method and target; in the body, single quotes stand for double ones */
    Answer call(String line, String body, String... headers) {
        return call(line, body.replace('\'', '"').getBytes(StandardCharsets.UTF_8), headers);
    }

    Answer call(String line) {
        return call(line, "");
    }

    Answer call(String line, byte[] body, String... headers) {
        Answer answer = send(line, body, headers);
        String[] parts = line.split("[ ?]", -1);
        JsonObject responses = document()
                .getAsJsonObject("paths")
                .getAsJsonObject(parts[1].replaceFirst("^(/v1/(keys|strict)/).*", "$1{key}"))
                .getAsJsonObject(parts[0].toLowerCase(Locale.ROOT))
                .getAsJsonObject("responses");
        String status = responses.has("" + answer.status) ? "" + answer.status : answer.status / 100 + "XX";
        assertThat(responses.keySet()).as(line).contains(status);
        JsonObject response = resolved(responses.get(status));
        assertThat(response.has("content"))
                .as("%s has a body", line)
                .isEqualTo(answer.headers.firstValue("content-type").isPresent());
        if (response.has("content")) {
            JsonObject content = response.getAsJsonObject("content").getAsJsonObject(answer.header("content-type"));
            if (answer.header("content-type").endsWith("json")) {
                check(answer.json(), content.get("schema"), line);
            }
        }
        return answer;
    }

    /** Without the check. */
    Answer send(String line, byte[] body, String... headers) {
        String[] parts = line.split(" ", 2);
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + SharedNode.endpoint() + parts[1]))
                .method(parts[0], HttpRequest.BodyPublishers.ofByteArray(body))
                .timeout(Duration.ofMinutes(1));
        HttpResponse<byte[]> response = client.sendAsync(
                        (headers.length == 0 ? request : request.headers(headers)).build(),
                        HttpResponse.BodyHandlers.ofByteArray())
                .join();
        return new Answer(response.statusCode(), response.headers(), ByteString.copyFrom(response.body()));
    }

    JsonObject resolved(JsonElement part) {
        JsonObject at = part.getAsJsonObject();
        if (at.has("$ref")) {
            Iterable<String> names =
                    Splitter.on('/').split(at.get("$ref").getAsString().substring(2));
            at = document();
            for (String name : names) {
                at = Objects.requireNonNull(at.getAsJsonObject(name), part::toString);
            }
        }
        return at;
    }

    private void check(JsonElement value, JsonElement reference, String where) {
        JsonObject schema = resolved(reference);
        if (schema.has("anyOf")) {
            assertThat(value.toString()).as(where).matches("[-\\d.E]+|\"(-?Infinity|NaN)\"");
            return;
        }
        switch (schema.get("type").getAsString()) {
            case "object" -> checkObject(value.getAsJsonObject(), schema, where);
            case "array" -> value.getAsJsonArray().forEach(item -> check(item, schema.get("items"), where + "[]"));
            case "string" ->
                assertThat(value.getAsJsonPrimitive().isString()).as(where).isTrue();
            case "boolean" -> assertThat(value.toString()).as(where).matches("true|false");
            default -> assertThat(value.toString()).as(where).matches("-?\\d+");
        }
        if (schema.has("enum")) {
            assertThat(schema.getAsJsonArray("enum")).as(where).contains(value);
        }
        if (schema.has("pattern")) {
            assertThat(value.getAsString())
                    .as(where)
                    .matches(schema.get("pattern").getAsString());
        }
    }

    private void checkObject(JsonObject value, JsonObject schema, String where) {
        if (schema.has("required")) {
            schema.getAsJsonArray("required")
                    .forEach(name -> assertThat(value.keySet()).as(where).contains(name.getAsString()));
        }
        if (schema.has("properties")) {
            assertThat(schema.getAsJsonObject("properties").keySet()).as(where).containsAll(value.keySet());
            value.asMap()
                    .forEach((name, field) ->
                            check(field, schema.getAsJsonObject("properties").get(name), where + "." + name));
        } else if (schema.has("additionalProperties")) {
            value.asMap()
                    .forEach((name, field) -> check(field, schema.get("additionalProperties"), where + "." + name));
        }
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
