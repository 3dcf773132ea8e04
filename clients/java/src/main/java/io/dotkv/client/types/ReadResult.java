package io.dotkv.client.types;

import io.dotkv.client.data.Content;
import java.util.List;

/**
 * The answer to a read.
 *
 * @param <V> the type of values and elements
 * @param content everything under the key; empty if it has nothing
 * @param answeredBy the names of the nodes that answered
 */
public record ReadResult<V>(Content<V> content, List<String> answeredBy) {}
