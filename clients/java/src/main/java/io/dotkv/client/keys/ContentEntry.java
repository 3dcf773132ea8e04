package io.dotkv.client.keys;

import io.dotkv.client.data.Content;

/**
 * One key of a scan, with everything under it.
 *
 * @param <K> the type of the key
 * @param <V> the type of values and elements
 * @param key the key
 * @param content its plain values and data types
 */
public record ContentEntry<K, V>(K key, Content<V> content) {}
