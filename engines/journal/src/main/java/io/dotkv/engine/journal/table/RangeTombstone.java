package io.dotkv.engine.journal.table;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The deletion of the keys from the first, inclusive, to the second, exclusive, as the head of a list.
 *
 * @param address of its entry: it deletes the entries below
 */
@SuppressWarnings("ArrayRecordComponent")
record RangeTombstone(
        byte[] from, byte[] to, int address, @Nullable RangeTombstone older) {
    /** Whether one of a list, between two addresses, deletes the key. */
    static boolean deletes(@Nullable RangeTombstone newest, byte[] key, int above, int below) {
        for (RangeTombstone each = newest; each != null && each.address > above; each = each.older) {
            if (each.address < below
                    && Arrays.compareUnsigned(each.from, key) <= 0
                    && Arrays.compareUnsigned(key, each.to) < 0) {
                return true;
            }
        }
        return false;
    }
}
