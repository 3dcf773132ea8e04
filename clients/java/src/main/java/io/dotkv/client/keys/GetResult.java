package io.dotkv.client.keys;

import io.dotkv.client.data.DataType;
import java.util.List;

/**
 * The answer to a get. A key without a value has one too, with a context.
 *
 * @param <V> the type of values
 * @param stored the values with their times and dots, newest first
 * @param context covers these values, and the deletes that were seen
 * @param types the data types that the key has besides
 * @param leftOut the dots of values that the answer omits; usually empty
 * @param answeredBy the names of the nodes that answered
 */
public record GetResult<V>(
        List<StoredValue<V>> stored,
        Context context,
        List<DataType> types,
        List<String> leftOut,
        List<String> answeredBy)
        implements Siblings<V> {}
