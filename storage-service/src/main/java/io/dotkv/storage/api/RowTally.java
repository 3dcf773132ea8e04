package io.dotkv.storage.api;

import io.dotkv.kernel.Key;

/**
 * A summary of consecutive rows of one partition. Replicas with equal tallies have the same leaves there, so a join of
 * their rows would give the same count.
 *
 * @param keys how many of the rows Redis commands can see
 * @param digest of the dots and expiries of all leaves
 * @param last the key of the last row
 * @param isWhole whether the partition has no further row for the scan
 */
public record RowTally(int keys, long digest, Key last, boolean isWhole) {}
