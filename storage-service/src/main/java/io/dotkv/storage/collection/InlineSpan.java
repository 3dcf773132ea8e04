package io.dotkv.storage.collection;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Where the inline elements of a large collection lie in its order. They stay in the row of the key when a collection
 * grows, and each push or pop would otherwise decode and sort them.
 *
 * @param dots of their leaves
 * @param size how many elements they are
 */
record InlineSpan(DotSet dots, int size, Bytes lowest, Bytes highest) {
    private static final int MAX_BOUNDS_BYTES = 256;

    /** Null if its bounds are too long to be kept in memory. */
    static @Nullable InlineSpan of(DotSet dots, List<Bytes> orders) {
        Bytes lowest = Collections.min(orders);
        Bytes highest = Collections.max(orders);
        return lowest.length() + highest.length() > MAX_BOUNDS_BYTES
                ? null
                : new InlineSpan(dots, orders.size(), lowest, highest);
    }

    /**
     * Walks the element rows that come before this span, and then the rest.
     *
     * @param withInline merges the inline elements into the remaining rows. It is called when the walk reaches the span
     */
    Iterator<LargeCollection.Found> walk(
            Iterator<LargeCollection.Found> inRows,
            boolean isReverse,
            UnaryOperator<Iterator<LargeCollection.Found>> withInline) {
        PeekingIterator<LargeCollection.Found> rows = Iterators.peekingIterator(inRows);
        return new AbstractIterator<>() {
            private @Nullable Iterator<LargeCollection.Found> rest;

            @Override
            protected LargeCollection.@Nullable Found computeNext() {
                if (rest == null) {
                    if (rows.hasNext() && comesAfter(rows.peek().place(), isReverse)) {
                        return rows.next();
                    }
                    rest = withInline.apply(rows);
                }
                return rest.hasNext() ? rest.next() : endOfData();
            }
        };
    }

    private boolean comesAfter(Bytes order, boolean isReverse) {
        return isReverse ? highest.compareTo(order) < 0 : lowest.compareTo(order) > 0;
    }
}
