package io.dotkv.replication.feed;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Values by the number of a partition, in an array that exists only while it has any. One thread at a time. */
final class ByPartition<T> {
    private static final int STEP = 64;
    private static final @Nullable Object[] NONE = {};

    private @Nullable Object[] values = NONE;
    private int size;

    @SuppressWarnings("unchecked") // Only put stores values.
    @Nullable
    T get(int number) {
        return number < values.length ? (T) values[number] : null;
    }

    void put(int number, T value) {
        if (number >= values.length) {
            values = Arrays.copyOf(values, (number / STEP + 1) * STEP);
        }
        size += values[number] == null ? 1 : 0;
        values[number] = value;
    }

    void remove(int number) {
        if (get(number) != null) {
            values[number] = null;
            values = --size == 0 ? NONE : values;
        }
    }
}
