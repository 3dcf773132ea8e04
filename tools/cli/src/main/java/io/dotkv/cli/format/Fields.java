package io.dotkv.cli.format;

import io.dotkv.cli.api.Json;
import io.dotkv.client.data.Bytes;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

/** A JSON object whose fields keep their order. {@link Json} prints it. */
public final class Fields extends AbstractMap<String, Object> {
    private final Map<String, Object> fields = new LinkedHashMap<>();

    /** Adds a field, unless its value is an empty optional. A field that exists keeps its place. */
    public Fields with(String name, Object value) {
        switch (value) {
            case Optional<?> maybe -> maybe.ifPresent(present -> fields.put(name, present));
            case OptionalInt maybe -> maybe.ifPresent(present -> fields.put(name, present));
            case OptionalLong maybe -> maybe.ifPresent(present -> fields.put(name, present));
            default -> fields.put(name, value);
        }
        return this;
    }

    /** Adds bytes under the first name if they are text, and otherwise in base64 under the second. */
    public Fields bytes(String textName, String rawName, Bytes bytes) {
        Optional<String> text = bytes.text();
        return text.isPresent() ? with(textName, text) : with(rawName, bytes);
    }

    /** The name of a constant in the protos. There, {@code UNKNOWN} is the prefix of its enum with UNSPECIFIED. */
    public static String constant(Enum<?> constant, String prefix) {
        return constant.name().equals("UNKNOWN") ? prefix + "_UNSPECIFIED" : constant.name();
    }

    @Override
    public Set<Map.Entry<String, Object>> entrySet() {
        return Collections.unmodifiableMap(fields).entrySet();
    }
}
