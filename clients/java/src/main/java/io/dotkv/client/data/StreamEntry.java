package io.dotkv.client.data;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An entry of a stream.
 *
 * @param <V> the type of values
 * @param id milliseconds and a sequence number, such as {@code 1700000000000-0}
 * @param fields names with values, in the order in which they were added. Names can repeat
 */
public record StreamEntry<V>(String id, List<Map.Entry<Bytes, V>> fields) {

    /** The value of the first field with a name. */
    public Optional<V> get(String name) {
        return fields.stream()
                .filter(field -> field.getKey().equals(Bytes.of(name)))
                .map(Map.Entry::getValue)
                .findFirst();
    }
}
