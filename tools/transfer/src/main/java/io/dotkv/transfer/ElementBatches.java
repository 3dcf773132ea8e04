package io.dotkv.transfer;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.ToLongFunction;

/** Splits the elements of a collection into the calls that write them. */
final class ElementBatches {
    /** A call of the collections API takes no more. */
    static final int MAX_ELEMENTS = 1_000;

    private ElementBatches() {}

    /** Keeps the order. An element of more than {@code maxBytes} is alone in its batch. */
    static <T> List<List<T>> of(Collection<T> items, ToLongFunction<T> sizeBytes, long maxBytes) {
        List<List<T>> batches = new ArrayList<>();
        long bytes = 0;
        for (T item : items) {
            bytes += sizeBytes.applyAsLong(item);
            if (batches.isEmpty() || batches.getLast().size() == MAX_ELEMENTS || bytes > maxBytes) {
                batches.add(new ArrayList<>());
                bytes = sizeBytes.applyAsLong(item);
            }
            batches.getLast().add(item);
        }
        return batches;
    }
}
