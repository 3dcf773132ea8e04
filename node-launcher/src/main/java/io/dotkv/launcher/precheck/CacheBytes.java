package io.dotkv.launcher.precheck;

import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.types.PagedString;
import io.dotkv.transfer.redis.KeySize;

/**
 * Estimates what a key of Redis will count towards {@code maxmemory} in DotKV: the bytes of its rows. Redis packs small
 * elements into a few bytes each, while DotKV stores each with its version, and in a large collection with the name of
 * its key too. The estimate takes every key to have an expiry, so it is a little too high.
 */
final class CacheBytes {

    /** The version, the counts and the checksum of a row. */
    private static final int ROW = 8;

    /** The dot, the time and the expiry of a leaf, and the lengths of its parts. */
    private static final int LEAF = 27;

    /** The key of an element row, without the key of its collection. */
    private static final int ELEMENT_KEY = 6 + ElementRows.PREFIX.length() + Element.DIGEST_BYTES;

    /** A collection other than a stream stays in the row of its key up to this size. */
    private static final int INLINE_ELEMENTS = 64;

    private static final int INLINE_BYTES = 16 << 10;

    /** A longer string may be stored in pages, each of which is an element. */
    private static final int INLINE_STRING_BYTES = 1 << 20;

    private static final int PAGE_HEADER = 24;

    private CacheBytes() {}

    static long of(KeySize key, Kind kind) {
        long name = (long) key.key().size() + (key.database() == 0 ? 0 : DatabaseKeys.PREFIX_BYTES);
        boolean isPaged = kind == Kind.STRING && key.bytes() > INLINE_STRING_BYTES;
        long elements = isPaged ? Math.ceilDiv(key.bytes(), PagedString.PAGE_BYTES) : key.elements();
        long leaves = key.bytes() + elements * (LEAF + (isPaged ? PAGE_HEADER : orderBytes(kind)));
        boolean hasRows = switch (kind) {
            case STRING -> isPaged;
            case STREAM -> true;
            case SET, HASH, SORTED_SET, LIST -> elements > INLINE_ELEMENTS || leaves > INLINE_BYTES;
        };
        return name + ROW + leaves + (hasRows ? 2 * LEAF + elements * (ELEMENT_KEY + name + ROW) : 0);
    }

    /** What gives an element its place: a score, an id and a position, or a rank. */
    private static int orderBytes(Kind kind) {
        return switch (kind.order()) {
            case NONE -> 0;
            case SCORE -> 10;
            case POSITION -> 32;
            case GIVEN -> 20;
        };
    }
}
