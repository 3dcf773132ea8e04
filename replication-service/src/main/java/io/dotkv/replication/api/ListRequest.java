package io.dotkv.replication.api;

import io.dotkv.kernel.Bytes;

/**
 * Asks for a {@link Listing}.
 *
 * @param prefix of the names
 * @param token of the page before; empty for the first
 * @param size how many groups to look at, positive
 */
public record ListRequest(Bytes prefix, String token, int size, long deadlineNanos) {}
