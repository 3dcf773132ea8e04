package io.dotkv.client.keys;

import io.dotkv.client.data.DataType;
import java.util.List;

/**
 * One key of a scan. In a scan of keys only, all else is empty.
 *
 * @param <K> the type of the key
 * @param <V> the type of values
 * @param key the key
 * @param stored the values with their times and dots, newest first; empty if the key has only data types
 * @param context covers these values
 * @param types the data types that the key has besides
 * @param leftOut the dots of values that did not fit into the page; usually empty
 */
public record KeyEntry<K, V>(
        K key, List<StoredValue<V>> stored, Context context, List<DataType> types, List<String> leftOut)
        implements Siblings<V> {}
