package io.dotkv.client.types;

import io.dotkv.client.data.Content;
import java.time.Instant;
import java.util.Optional;

/**
 * One page of everything under a key. The first has all but the elements of large collections, and {@linkplain
 * Content#large names} these. Each further page has some elements of one of them.
 *
 * @param <V> the type of values and elements
 * @param expiresAt on a page of elements: when their collection expires. The content has only the expiries that differ
 * @param nextToken empty on the last page
 */
public record ContentPage<V>(Content<V> content, Optional<Instant> expiresAt, Optional<String> nextToken) {}
