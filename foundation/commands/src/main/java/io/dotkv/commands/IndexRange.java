package io.dotkv.commands;

/**
 * Neighbours in a list or sorted set.
 *
 * @param first the index of the first, from 0
 */
public record IndexRange(long first, long count) {

    /** From one index to another, both inclusive and negative from the end, as far as they lie within a size. */
    public static IndexRange of(long start, long stop, long size) {
        long first = Math.max(0, start < 0 ? start + size : start);
        long last = Math.min(size - 1, stop < 0 ? stop + size : stop);
        return first > last ? new IndexRange(0, 0) : new IndexRange(first, last - first + 1);
    }

    /** The same elements, counted from the other end. */
    public IndexRange mirrored(long size) {
        return new IndexRange(size - first - count, count);
    }
}
