package io.dotkv.storage.collection;

import io.dotkv.commands.Allowance;
import io.dotkv.commands.CommandException;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.types.PageLeaves;
import io.dotkv.kernel.types.PagedString;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A string in pages as one command reads it.
 *
 * @param rows null if it has none
 */
record StoredPages(PagedString string, @Nullable LargeCollection rows) {
    /** The live leaves in the row of a page. */
    List<Leaf> leavesOf(int number) {
        return rows == null ? List.of() : rows.leaves(PageLeaves.nameOf(number));
    }

    /**
     * The bytes from one offset to before another. Rows lie in the order of digests, so a walk passes all of them.
     *
     * @throws CommandException if they are too many to be read at once
     */
    Bytes part(int from, int to) {
        CommandException.unless(to - from <= PagedString.MAX_WHOLE_BYTES, Allowance.STRING_TOO_LONG);
        byte[] part = string.inlinePart(from, to);
        int first = from / string.pageBytes();
        int count = Math.ceilDiv(to, string.pageBytes()) - first;
        if (rows != null && count > 2 && 2L * count > rows.size()) {
            rows.all().forEachRemaining(leaves -> string.fill(part, from, leaves));
        } else if (rows != null) {
            for (int number = first; number < first + count; number++) {
                string.fill(part, from, leavesOf(number));
            }
        }
        return Bytes.wrap(part);
    }
}
