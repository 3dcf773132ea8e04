package io.dotkv.cli.api;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.dotkv.client.data.Bytes;
import java.util.Base64;
import java.util.Collection;
import java.util.Map;

/**
 * JSON for standard output, in one style: names of fields as in the API's JSON ({@code writtenAt}), every number as a
 * number, every field that has a value in the table of the command or in the message there, and nothing escaped for
 * HTML.
 */
public final class Json {
    private static final Gson LINE =
            new GsonBuilder().disableHtmlEscaping().serializeNulls().create();
    private static final Gson LINES = new GsonBuilder()
            .disableHtmlEscaping()
            .serializeNulls()
            .setPrettyPrinting()
            .create();

    private Json() {}

    /** Maps, collections, numbers, truth values and text, on one line. */
    public static String of(Object value) {
        return LINE.toJson(tree(value));
    }

    /** The same over several lines. */
    public static String lines(Object value) {
        return LINES.toJson(tree(value));
    }

    private static JsonElement tree(Object value) {
        return switch (value) {
            case JsonElement done -> done;
            case Map<?, ?> map -> {
                JsonObject object = new JsonObject();
                map.forEach((name, item) -> object.add(String.valueOf(name), tree(item)));
                yield object;
            }
            case Collection<?> items -> {
                JsonArray array = new JsonArray();
                items.forEach(item -> array.add(tree(item)));
                yield array;
            }
            case Double number when !Double.isFinite(number) -> JsonNull.INSTANCE;
            case Float number when !Float.isFinite(number) -> JsonNull.INSTANCE;
            case Number number -> new JsonPrimitive(number);
            case Boolean truth -> new JsonPrimitive(truth);
            case Bytes bytes -> new JsonPrimitive(Base64.getEncoder().encodeToString(bytes.toByteArray()));
            default -> new JsonPrimitive(value.toString());
        };
    }
}
