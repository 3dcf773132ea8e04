package io.dotkv.storage.collection;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;

/**
 * The expiry of a field of a hash is that of the leaves in its element row. A hash has no order of its own, so its
 * {@link OrderIndex} lists the fields that expire, by time and digest.
 */
final class FieldExpiry {

    private FieldExpiry() {}

    static Bytes orderOf(long millis, Bytes digest) {
        return Element.rankOfExpiry(millis).concat(digest);
    }

    /** The fields below this order have expired at a time. */
    static Bytes boundAt(long millis) {
        return Element.rankOfExpiry(millis + 1);
    }
}
