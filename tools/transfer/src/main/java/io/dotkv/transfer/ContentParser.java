package io.dotkv.transfer;

import com.google.common.base.CaseFormat;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.dotkv.cli.input.BadLine;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Content;
import io.dotkv.client.data.DataType;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the content of a key from JSON, by the rules of the JSON of the API: a field has its name in either style, null
 * is no value, and a number may be in quotes.
 */
final class ContentParser {
    private static final Instant EARLIEST = Instant.parse("0001-01-01T00:00:00Z");
    private static final Instant LATEST = Instant.parse("9999-12-31T23:59:59.999999999Z");

    /** By their numbers in the API, which count from 1. */
    private static final List<String> TYPES =
            List.of("REGISTER LAST_WRITE COUNTER SET REMOVE_WINS_SET FLAG DISABLE_WINS_FLAG MAP SORTED_SET LIST"
                    .split(" ", -1));

    private static final String IN_FIELD =
            "counter set removeWinsSet flag disableWinsFlag register lastWrite map expiries";
    private static final Pattern SCORE =
            Pattern.compile("-?(Infinity|[0-9]{1,400}(\\.[0-9]{1,400})?([eE][-+]?[0-9]{1,4})?)");

    private static final Pattern OFFSET = Pattern.compile("([+-][0-9]{2})([0-9]{2})$");

    private ContentParser() {}

    static Content<Bytes> content(JsonElement json) throws BadLine {
        return content(fields(json, IN_FIELD + " sortedSet list"), "fields rawFields");
    }

    private static Content<Bytes> field(@Nullable JsonElement json) throws BadLine {
        return content(fields(json, IN_FIELD), "fields");
    }

    private static Content<Bytes> content(Map<String, JsonElement> fields, String inMap) throws BadLine {
        Map<String, JsonElement> map = fields(fields.get("map"), inMap);
        Set<DataType> types = EnumSet.allOf(DataType.class);
        types.removeIf(
                type -> !fields.containsKey(CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.LOWER_CAMEL, type.name())));
        flag(fields.get("flag"), "flag", "ON", "1");
        flag(fields.get("disableWinsFlag"), "disableWinsFlag", "OFF", "2");
        JsonElement lastWrite = fields.get("lastWrite");
        return new Content<>(
                types,
                list(fields(fields.get("register"), "values"), "values", ContentParser::value),
                lastWrite == null ? Optional.empty() : Optional.of(value(lastWrite)),
                number(fields(fields.get("counter"), "value").get("value"), "int64"),
                set(fields.get("set")),
                set(fields.get("removeWinsSet")),
                map(map.get("fields")),
                list(fields, "expiries", ContentParser::expiry),
                inOrder(list(map, "rawFields", ContentParser::rawField)),
                inOrder(list(fields(fields.get("sortedSet"), "elements"), "elements", ContentParser::scored)),
                list(fields(fields.get("list"), "values"), "values", ContentParser::value),
                Set.of(),
                List.of());
    }

    private static <T> Map<Bytes, T> inOrder(List<Map.Entry<Bytes, T>> entries) {
        Map<Bytes, T> map = new LinkedHashMap<>();
        entries.forEach(entry -> map.put(entry.getKey(), entry.getValue()));
        return map;
    }

    private static Map.Entry<Bytes, Content<Bytes>> rawField(JsonElement json) throws BadLine {
        Map<String, JsonElement> fields = fields(json, "name content");
        Bytes name = bytes(fields.get("name"));
        if (name.text().isPresent()) {
            throw malformed("the name of a raw field is text; put it into fields");
        }
        return Map.entry(name, field(fields.get("content")));
    }

    private static Map.Entry<Bytes, Double> scored(JsonElement json) throws BadLine {
        Map<String, JsonElement> fields = fields(json, "value rawValue score");
        JsonElement score = fields.remove("score");
        if (score == null || !SCORE.matcher(text(score)).matches()) {
            throw malformed("an element of a sorted set has a score such as 1.5 or \"Infinity\", not " + score);
        }
        return Map.entry(value(fields), Double.parseDouble(text(score)) + 0.0);
    }

    /** A flag stands in a content only when it is not in its initial state. */
    private static void flag(@Nullable JsonElement json, String name, String state, String number) throws BadLine {
        JsonElement given = fields(json, "state").get("state");
        if (given != null
                && !Set.of(state, number, "FLAG_STATE_UNSPECIFIED", "0").contains(text(given))) {
            throw malformed(
                    "the state of a " + name + " is " + state + ", not " + given + "; omit it for the other state");
        }
    }

    private static Bytes value(JsonElement json) throws BadLine {
        return value(fields(json, "value rawValue"));
    }

    private static Bytes value(Map<String, JsonElement> fields) throws BadLine {
        if (fields.size() > 1) {
            throw malformed("a value has both value and rawValue");
        }
        JsonElement text = fields.get("value");
        return text == null ? bytes(fields.get("rawValue")) : Bytes.of(text(text));
    }

    private static Set<Bytes> set(@Nullable JsonElement json) throws BadLine {
        Map<String, JsonElement> fields = fields(json, "elements rawElements");
        Set<Bytes> set = new LinkedHashSet<>(list(fields, "elements", element -> Bytes.of(text(element))));
        set.addAll(list(fields, "rawElements", ContentParser::bytes));
        return set;
    }

    private static Map<String, Content<Bytes>> map(@Nullable JsonElement json) throws BadLine {
        Map<String, Content<Bytes>> map = new LinkedHashMap<>();
        if (json instanceof JsonObject fields) {
            for (var field : fields.entrySet()) {
                map.put(field.getKey(), field(field.getValue()));
            }
        } else if (json != null) {
            throw malformed("Expect a map object but found: " + json);
        }
        return map;
    }

    private static Content.Expiry<Bytes> expiry(JsonElement json) throws BadLine {
        Map<String, JsonElement> fields = fields(json, "type element position expiresAt");
        long position = number(fields.get("position"), "uint32");
        if (position < 0 || position > Integer.MAX_VALUE) {
            throw malformed("Out of range uint32 value: " + position);
        }
        return new Content.Expiry<>(
                type(fields.get("type")),
                Optional.of(bytes(fields.get("element"))).filter(element -> !element.isEmpty()),
                (int) position,
                time(fields.get("expiresAt")));
    }

    /** By its name, or by its number in the API. */
    private static DataType type(@Nullable JsonElement json) throws BadLine {
        String name = json == null ? "0" : text(json);
        for (DataType type : DataType.values()) {
            if (name.equals(type.name()) || name.equals(Integer.toString(TYPES.indexOf(type.name()) + 1))) {
                return type;
            }
        }
        if (name.matches("-?[0-9]+|DATA_TYPE_UNSPECIFIED|STREAM")) {
            return DataType.UNKNOWN;
        }
        throw malformed("Invalid enum value: " + name + " for enum type: dotkv.replication.v1.DataType");
    }

    static Instant time(@Nullable JsonElement json) throws BadLine {
        try {
            Instant time = json == null ? Instant.EPOCH : Instant.parse(inIsoForm(text(json)));
            if (!time.isBefore(EARLIEST) && !time.isAfter(LATEST)) {
                return time;
            }
        } catch (DateTimeException noTime) {
            // It is refused as one out of range is.
        }
        throw new BadLine("its expiresAt is not a time such as 2030-01-31T12:00:00Z");
    }

    /** Databases and Python write a space before the time, and offsets such as +0100. */
    private static String inIsoForm(String time) {
        return OFFSET.matcher(time.replace(' ', 'T')).replaceFirst("$1:$2");
    }

    static long number(@Nullable JsonElement json, String type) throws BadLine {
        try {
            String text = json == null ? "0" : text(json);
            // Parsing takes quadratic time.
            if (text.length() <= 100) {
                return new BigDecimal(text).longValueExact();
            }
        } catch (ArithmeticException | NumberFormatException noInteger) {
            // It is refused as one that is too long is.
        }
        throw malformed("Not an " + type + " value: " + json);
    }

    static Bytes bytes(@Nullable JsonElement json) throws BadLine {
        return json == null ? Bytes.EMPTY : JsonEntry.base64("content has bytes, one of which", text(json));
    }

    static String text(JsonElement json) throws BadLine {
        if (!json.isJsonPrimitive()) {
            throw malformed("Expect text or a number but got: " + json);
        }
        return json.getAsString();
    }

    interface Item<T> {
        T of(JsonElement json) throws BadLine;
    }

    static <T> List<T> list(Map<String, JsonElement> fields, String name, Item<T> item) throws BadLine {
        if (!(fields.getOrDefault(name, new JsonArray()) instanceof JsonArray array)) {
            throw malformed("Expected an array for " + name + " but found " + fields.get(name));
        }
        List<T> items = new ArrayList<>();
        for (JsonElement json : array) {
            items.add(item.of(json));
        }
        return items;
    }

    /**
     * The fields of an object that are not null; none if there is no object.
     *
     * @param names those that it may have, in camel case and with spaces between them
     */
    static Map<String, JsonElement> fields(@Nullable JsonElement json, String names) throws BadLine {
        if (json == null) {
            return Map.of();
        }
        if (!(json instanceof JsonObject object)) {
            throw malformed("Expect message object but got: " + json);
        }
        Map<String, JsonElement> fields = new HashMap<>();
        for (var field : object.entrySet()) {
            String given = field.getKey();
            String name = Stream.of(names.split(" ", -1))
                    .filter(each -> each.equals(given)
                            || CaseFormat.LOWER_CAMEL
                                    .to(CaseFormat.LOWER_UNDERSCORE, each)
                                    .equals(given))
                    .findFirst()
                    .orElseThrow(() -> malformed("Cannot find field: " + given));
            if (!field.getValue().isJsonNull() && fields.put(name, field.getValue()) != null) {
                throw malformed("Field " + name + " has already been set.");
            }
        }
        return fields;
    }

    private static BadLine malformed(String why) {
        return new BadLine("its content is none that a dump writes: " + why);
    }
}
