package io.dotkv.client.data;

import java.util.List;
import java.util.Optional;

/**
 * One page of a scan. It can have few items or none, although more follow.
 *
 * @param <T> the type of the items
 * @param items in the order of the scan
 * @param nextToken continues the same scan after this page, through any client of the cluster; empty on the last page
 */
public record Page<T>(List<T> items, Optional<String> nextToken) {}
