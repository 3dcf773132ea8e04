package io.dotkv.kernel.collections;

import io.dotkv.kernel.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A part of a sorted set or list, by the {@linkplain Element#order order} of its elements.
 *
 * @param from inclusive; empty for the start
 * @param to exclusive; null for the end
 */
public record Range(Bytes from, @Nullable Bytes to) {

    public static final Range ALL = new Range(Bytes.EMPTY, null);

    public boolean contains(Bytes order) {
        return order.compareTo(from) >= 0 && (to == null || order.compareTo(to) < 0);
    }

    /** The least bound above these bytes. */
    public static Bytes above(Bytes order) {
        return order.concat(Bytes.wrap(new byte[1]));
    }
}
