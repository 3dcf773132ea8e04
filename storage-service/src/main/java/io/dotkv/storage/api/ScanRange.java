package io.dotkv.storage.api;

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

    /** The same order for places in the scan: keys, and the empty one before all of them. */
    public int compare(Bytes one, Bytes other) {
        return isReverse && !one.isEmpty() && !other.isEmpty() ? other.compareTo(one) : one.compareTo(other);
    }

    public boolean precedes(Bytes one, Bytes other) {
        return compare(one, other) < 0;
    }

    public boolean contains(Key key) {
        return key.bytes().compareTo(start) >= 0
                && (end.isEmpty() || key.bytes().compareTo(end) < 0);
    }

    /** The rest of it, from one of its keys on. */
    public ScanRange from(Key key) {
        return isReverse
                ? new ScanRange(start, key.bytes().concat(Bytes.wrap(new byte[1])), true)
                : new ScanRange(key.bytes(), end, false);
    }
}
