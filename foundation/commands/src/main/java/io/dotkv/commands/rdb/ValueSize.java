package io.dotkv.commands.rdb;

/**
 * The size of a value in an {@link RdbFile}.
 *
 * @param elements 1 for a string, and for a stream its records
 * @param bytes of all names, ranks and values
 * @param largestBytes of the longest name or value of an element, or of the longest part that was skipped
 * @param isWhole false if a part was too large for any node. The counts then end before that part
 */
public record ValueSize(long elements, long bytes, long largestBytes, boolean isWhole) {}
