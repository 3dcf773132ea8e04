package io.dotkv.client.keys;

import io.dotkv.client.data.DataType;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;

/**
 * The plain values of one key, with the context that covers them. There is usually one value or none. Several were
 * written concurrently: merge them, and put the result with the context.
 *
 * @param <V> the type of values
 */
public sealed interface Siblings<V> permits GetResult, KeyEntry {
    /** The values with their times and dots, newest first. */
    List<StoredValue<V>> stored();

    /** Covers these values, and the deletes that were seen. */
    Context context();

    /** The data types that the key has besides. {@code types().read} returns their contents. */
    List<DataType> types();

    /**
     * The dots of values that did not fit into the answer or were not asked for, newest first. Usually empty. The
     * context does not cover them. {@link GetOptions#withDots} reads them.
     */
    List<String> leftOut();

    /** The values, newest first. */
    default List<V> values() {
        return stored().stream().map(StoredValue::value).toList();
    }

    /** Whether the key has a plain value. */
    default boolean isFound() {
        return !stored().isEmpty();
    }

    /** Whether the key has several values. */
    default boolean hasSiblings() {
        return stored().size() + leftOut().size() > 1;
    }

    /** The value, or of several the one that was written last by the clocks of the nodes. */
    default Optional<V> newest() {
        return isFound() ? Optional.of(stored().get(0).value()) : Optional.empty();
    }

    /** The value, or several merged into one, beginning with the newest. It writes nothing. */
    default Optional<V> merge(BinaryOperator<V> merge) {
        return stored().stream().map(StoredValue::value).reduce(merge);
    }
}
