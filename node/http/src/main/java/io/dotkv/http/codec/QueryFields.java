package io.dotkv.http.codec;

import com.google.common.base.Ascii;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sets the fields of a request from query parameters, which have the names and the values of its JSON. */
public final class QueryFields {

    /** The parameter of every route for the deadline. */
    public static final String TIMEOUT = "timeout";

    private static final Pattern DURATION = Pattern.compile("(\\d{1,12}(?:\\.\\d{1,9})?)(ms|s|m|h|d|)");
    private static final Map<String, Long> UNIT_MILLIS =
            Map.of("ms", 1L, "", 1000L, "s", 1000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);
    private static final Duration LONGEST_TIMEOUT = Duration.ofHours(1);

    private QueryFields() {}

    /** The fields of a type that a parameter can set. */
    public static List<FieldDescriptor> of(Descriptor type) {
        return type.getFields().stream()
                .filter(field -> field.getType() != FieldDescriptor.Type.MESSAGE
                        || field.getMessageType().getFile().getPackage().equals("google.protobuf"))
                .toList();
    }

    /** @throws Problem if a parameter is none of the allowed ones, or its value does not fit */
    public static void set(Message.Builder request, List<FieldDescriptor> allowed, RequestTarget target) {
        JsonObject fields = new JsonObject();
        for (Map.Entry<String, String> parameter : target.query()) {
            if (!parameter.getKey().equals(TIMEOUT)) {
                add(fields, named(parameter.getKey(), allowed), parameter.getValue());
            }
        }
        if (!fields.isEmpty()) {
            MessageJson.merge(fields.toString(), request);
        }
    }

    private static FieldDescriptor named(String name, List<FieldDescriptor> allowed) {
        return allowed.stream()
                .filter(field ->
                        field.getJsonName().equals(name) || field.getName().equals(name))
                .findFirst()
                .orElseThrow(() -> Problem.invalid("There is no parameter " + Problem.quoted(name) + ". This route has "
                        + Stream.concat(allowed.stream().map(FieldDescriptor::getJsonName), Stream.of(TIMEOUT))
                                .collect(Collectors.joining(", "))
                        + "."));
    }

    private static void add(JsonObject fields, FieldDescriptor field, String text) {
        String name = field.getJsonName();
        if (field.isRepeated()) {
            fields.asMap()
                    .computeIfAbsent(name, _ -> new JsonArray())
                    .getAsJsonArray()
                    .add(value(field, text));
        } else if (fields.asMap().put(name, new JsonPrimitive(value(field, text))) != null) {
            throw Problem.invalid("The parameter " + name + " is given twice.");
        }
    }

    private static String value(FieldDescriptor field, String text) {
        return switch (field.getJavaType()) {
            case BOOLEAN -> Boolean.toString(isTrue("The parameter " + field.getJsonName(), text));
            case ENUM -> enumValue(field, text);
            case MESSAGE ->
                field.getMessageType().getName().equals("Duration")
                        ? millis(field.getJsonName(), text)
                                        .movePointLeft(3)
                                        .setScale(9, RoundingMode.UP)
                                        .toPlainString()
                                + "s"
                        : text;
            // A plus of base64 that was not escaped has become a space.
            case BYTE_STRING -> text.replace(' ', '+');
            case INT, LONG, FLOAT, DOUBLE, STRING -> text;
        };
    }

    /**
     * Reads a truth value as languages print it: True in Python, 1 in PHP.
     *
     * @param subject names the parameter or header in a {@link Problem}
     */
    public static boolean isTrue(String subject, String text) {
        return switch (Ascii.toLowerCase(text)) {
            case "", "true", "1" -> true;
            case "false", "0" -> false;
            default -> throw Problem.invalid(subject + " is " + Problem.quoted(text) + ", and must be true or false.");
        };
    }

    private static String enumValue(FieldDescriptor field, String text) {
        String name = Ascii.toUpperCase(text);
        if (field.getEnumType().findValueByName(name) == null) {
            throw Problem.invalid(
                    "The parameter " + field.getJsonName() + " is " + Problem.quoted(text) + ", and must be one of "
                            + field.getEnumType().getValues().stream()
                                    .skip(1)
                                    .map(value -> Ascii.toLowerCase(value.getName()))
                                    .collect(Collectors.joining(", "))
                            + ".");
        }
        return name;
    }

    private static BigDecimal millis(String name, String text) {
        Matcher duration = DURATION.matcher(text);
        if (!duration.matches()) {
            throw Problem.invalid("The parameter " + name + " is " + Problem.quoted(text)
                    + ", and must be a time such as 500ms, 30s, 10m, 2h or 7d.");
        }
        return new BigDecimal(duration.group(1))
                .multiply(BigDecimal.valueOf(Objects.requireNonNull(UNIT_MILLIS.get(duration.group(2)))));
    }

    /** How long the client waits, if it says so. */
    public static Optional<Duration> timeout(RequestTarget target) {
        Optional<Duration> timeout = Optional.empty();
        for (Map.Entry<String, String> parameter : target.query()) {
            if (parameter.getKey().equals(TIMEOUT)) {
                long millis = millis(TIMEOUT, parameter.getValue())
                        .min(BigDecimal.valueOf(LONGEST_TIMEOUT.toMillis()))
                        .longValue();
                if (millis == 0 || timeout.isPresent()) {
                    throw Problem.invalid("The parameter timeout must be given once, and be at least 1ms.");
                }
                timeout = Optional.of(Duration.ofMillis(millis));
            }
        }
        return timeout;
    }
}
