package io.dotkv.client.collections;

/**
 * An element of a sorted set.
 *
 * @param <V> the type of members
 * @param member is in the set at most once
 * @param score may be infinite, but not NaN
 */
public record Scored<V>(V member, double score) {}
