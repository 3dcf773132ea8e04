package io.dotkv.replication.backup;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.PopRow;
import io.dotkv.kernel.collections.StreamRecords;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.types.Content;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.kernel.types.PageLeaves;
import io.dotkv.storage.api.RowPage.KeyedRow;
import java.util.List;

/** Tells the rows of a backup apart, and checks those of ordinary keys and their elements. */
public final class SavedRows {

    private SavedRows() {}

    /** Whether it is the row of a group of strict keys, a sequence or a session. */
    public static boolean isGroup(Key key) {
        return key.isInternal() && (ElementRows.ownerOf(key) == null || PopRow.of(key) != null);
    }

    /** Whether it is the row of a key that its elements follow. */
    static boolean isOwner(Key key) {
        return ElementRows.ownerOf(key) != null && ElementRows.of(key) == null;
    }

    private static boolean fitsOrder(Element element, Kind kind) {
        return element.rank().length() >= Long.BYTES
                && element.rank().length() <= Element.MAX_RANK_BYTES
                && element.name().length() <= kind.maxNameBytes();
    }

    private static boolean isRecord(Element element) {
        return element.name().length() <= Kind.STREAM.maxNameBytes() && StreamRecords.isValid(element);
    }

    /** Refuses a row that would fail the reads of its key, or that they would not find. */
    public static void check(KeyedRow saved) throws MalformedException {
        ElementRows rows = ElementRows.of(saved.key());
        boolean isPage = rows != null && rows.kind() == Kind.STRING;
        if (isPage && !saved.row().leaves().stream().allMatch(PageLeaves::isValidPage)) {
            throw new MalformedException("a page of a string is not valid");
        }
        Content content = Content.of(isPage ? List.of() : saved.row().leaves());
        if (!content.list().stream().allMatch(each -> fitsOrder(each, Kind.LIST))
                || !content.sortedSet().stream().allMatch(each -> fitsOrder(each, Kind.SORTED_SET))) {
            throw new MalformedException("an element of a list or sorted set has no valid rank, or too long a name");
        }
        for (Leaf leaf : saved.row().leaves()) {
            if (ElementLeaves.kindOf(leaf) == Kind.STREAM
                    && (rows == null || !isRecord(ElementLeaves.element(Kind.STREAM, List.of(leaf))))) {
                throw new MalformedException("a record of a stream is not valid, or out of place");
            }
        }
        if (rows == null) {
            if (LargeCollections.hasHead(saved.row()) != isOwner(saved.key())) {
                throw new MalformedException("the head of a large collection is missing or out of place");
            }
            return;
        }
        for (Leaf leaf : saved.row().leaves()) {
            if (ElementLeaves.kindOf(leaf) != rows.kind()
                    || !rows.element(ElementLeaves.nameOf(leaf)).equals(saved.key())) {
                throw new MalformedException("a leaf is in the row of another element");
            }
        }
    }
}
