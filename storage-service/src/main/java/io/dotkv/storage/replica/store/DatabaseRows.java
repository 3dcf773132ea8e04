package io.dotkv.storage.replica.store;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.LeafKind;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.rules.RuleState;
import io.dotkv.storage.api.Remains;
import io.dotkv.storage.api.ScanRange;
import io.dotkv.storage.api.engine.View;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The rows of one database in one partition. */
public record DatabaseRows(View view, PartitionId partition, int database) {
    private static final Bytes AFTER_DATABASES =
            DatabaseKeys.PREFIX.concat(Bytes.wrap(new byte[] {DatabaseKeys.COUNT}));

    /** Whether there are any. Only the first row decides between live and deleted keys. */
    public Remains remainsAt(long wallMillis) throws MalformedException {
        try (RowFinder keys =
                new RowFinder(view, partition, Bytes.EMPTY, DatabaseKeys.prefix(database), ScanRange.ALL)) {
            if (keys.next() != null) {
                boolean isDeleted = Encoding.decodeRow(keys.encodedRow()).liveAt(wallMillis).leaves().stream()
                        .allMatch(leaf -> LeafKind.of(leaf).isRecord());
                return isDeleted ? Remains.DELETED_KEYS : Remains.KEYS;
            }
        }
        return hasElementRows() ? Remains.DELETED_KEYS : Remains.NOTHING;
    }

    /**
     * Element rows are sorted by the length of their owner's key, and then by that key. So two seeks for each length
     * suffice. The keys of database 0 lie before and behind those of all other databases.
     */
    private boolean hasElementRows() {
        Bytes start = database == 0 ? AFTER_DATABASES : DatabaseKeys.prefix(database);
        Key first = elementRowAfter(Bytes.EMPTY);
        while (first != null) {
            int length = ByteBuffer.wrap(first.bytes().array()).getChar(ElementRows.PREFIX.length());
            if (isOwn(first) || isOwn(elementRowAfter(ElementRows.prefixOf(length, start)))) {
                return true;
            }
            first = length >= Key.MAX_BYTES ? null : elementRowAfter(ElementRows.prefixOf(length + 1, Bytes.EMPTY));
        }
        return false;
    }

    private boolean isOwn(@Nullable Key row) {
        return row != null && RuleState.databaseOf(row) == database;
    }

    private @Nullable Key elementRowAfter(Bytes after) {
        try (RowFinder rows = new RowFinder(view, partition, after, ElementRows.PREFIX, ScanRange.ALL)) {
            return rows.next();
        }
    }
}
