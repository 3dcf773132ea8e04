package io.dotkv.replication.api;

import java.util.List;
import java.util.Optional;

/**
 * A page of things that are kept as groups of strict keys, in byte order of their names. It can be empty although more
 * follow.
 *
 * @param next the token of the next page; empty after the last
 */
public record Listing<T>(List<T> items, Optional<String> next) {}
