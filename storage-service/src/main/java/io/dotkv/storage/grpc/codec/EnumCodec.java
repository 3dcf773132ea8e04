package io.dotkv.storage.grpc.codec;

import com.google.common.base.CaseFormat;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/** Converts an enum to one of the protos and back, by name: {@code LEASE} is {@code EPOCH_ACTION_LEASE}. */
final class EnumCodec<V extends Enum<V>, M extends Enum<M>> {
    private final Map<V, M> encoded;
    private final Map<M, V> decoded;

    EnumCodec(Class<V> values, Class<M> messages) {
        encoded = new EnumMap<>(values);
        decoded = new EnumMap<>(messages);
        String prefix = CaseFormat.UPPER_CAMEL.to(CaseFormat.UPPER_UNDERSCORE, messages.getSimpleName()) + "_";
        for (V value : values.getEnumConstants()) {
            M message = Enum.valueOf(messages, prefix + value.name());
            encoded.put(value, message);
            decoded.put(message, value);
        }
    }

    M encode(V value) {
        return Objects.requireNonNull(encoded.get(value));
    }

    V decode(M message) throws MalformedException {
        V value = decoded.get(message);
        if (value == null) {
            throw new MalformedException("expected one of " + decoded.keySet() + ", not " + message);
        }
        return value;
    }
}
