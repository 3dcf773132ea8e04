package io.dotkv.storage.collection;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.types.ElementLeaves;
import java.util.List;

/**
 * The expiry of a field of a hash is that of the leaves in its element row. A hash has no order of its own, so its
 * {@link OrderIndex} lists the fields that expire, by time and digest.
 */
final class FieldExpiry {

    private FieldExpiry() {}

    /** When the last of the leaves of an element row is gone; 0 for never, and for all kinds but the hash. */
    static long millisOf(Kind kind, List<Leaf> leaves) {
        long last = 0;
        for (Leaf leaf : leaves) {
            if (kind != Kind.HASH || leaf.expiresMillis() == 0) {
                return 0;
            }
            last = Math.max(last, leaf.expiresMillis());
        }
        return last;
    }

    /** The element whose leaves are all in its own row, with its expiry. */
    static Element elementOfRow(Kind kind, List<Leaf> leaves) {
        Element element = ElementLeaves.element(kind, leaves);
        long millis = millisOf(kind, leaves);
        return millis == 0 ? element : element.expiring(millis);
    }

    static Bytes orderOf(long millis, Bytes digest) {
        return Element.rankOfExpiry(millis).concat(digest);
    }

    /** The fields below this order have expired at a time. */
    static Bytes boundAt(long millis) {
        return Element.rankOfExpiry(millis + 1);
    }
}
