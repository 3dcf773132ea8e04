package io.dotkv.storage;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import java.util.Comparator;

/**
 * The bounds and the direction of a scan. The bounds select the same keys in both directions.
 *
 * @param start the lower bound, inclusive; empty for none
 * @param end the upper bound, exclusive; empty for none
 * @param isReverse whether the largest key comes first
 */
public record ScanRange(Bytes start, Bytes end, boolean isReverse) {
    /** All keys, in ascending order. */
    public static final ScanRange ALL = new ScanRange(Bytes.EMPTY, Bytes.EMPTY, false);

    /** The order in which the scan returns keys. */
    public Comparator<Key> order() {
        return isReverse ? Comparator.reverseOrder() : Comparator.naturalOrder();
    }
}
