package io.dotkv.replication.api;

import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.types.Content;
import io.dotkv.kernel.types.DataType;
import java.util.List;
import java.util.Optional;

/**
 * One page of a scan.
 *
 * @param entries in the order of the scan
 * @param next where the next page begins; empty after the last page
 * @param listed all that the page has if the scan has a {@link KeyQuery}
 */
public record ScanPage(List<Entry> entries, Optional<PageToken> next, KeyList listed) {
    public ScanPage(List<Entry> entries, Optional<PageToken> next) {
        this(entries, next, KeyList.NONE);
    }

    public ScanPage(KeyList listed) {
        this(List.of(), Optional.empty(), listed);
    }

    /**
     * A key that has something.
     *
     * @param values its current plain values, newest first
     * @param types what it has beside them
     * @param large those of the types that are large collections
     * @param context covers the values
     * @param leftOut its values that did not fit into the page, newest first
     * @param content all that is under the key, when it was asked for, fits into the page and has no large
     *     collection; values is empty then
     */
    public record Entry(
            Key key,
            List<Leaf> values,
            List<DataType> types,
            List<DataType> large,
            ContextToken context,
            List<Dot> leftOut,
            Optional<Content> content) {}
}
