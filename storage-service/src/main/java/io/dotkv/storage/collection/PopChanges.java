package io.dotkv.storage.collection;

import io.dotkv.commands.Command;
import io.dotkv.commands.verbs.PendingPop;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Edit;
import io.dotkv.kernel.types.RowEdit;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * What a command does to the {@linkplain PendingPop pending pops} of its key. Their elements share the fate of the key:
 * a delete removes the records, and a new expiry renews them. A renewal keeps the dot of a record, so it revives none
 * that another region has ended meanwhile.
 *
 * @param records the rows that change, as they are
 */
record PopChanges(SequencedMap<Key, Row> records, Consumer<RowEdit> change) {

    static final PopChanges NONE = new PopChanges(Collections.emptyNavigableMap(), PopChanges::remove);

    /** @param edit of a command that has succeeded */
    static PopChanges of(CollectionPorts ports, Command command, Edit edit, long nowMillis) {
        Set<Key> rows = ports.rows().staging().pops().rowsOf(command.key());
        if (rows.isEmpty()) {
            return NONE;
        } else if (PendingPop.areDeletedBy(command, edit)) {
            return ofDelete(ports, command.key());
        } else if (edit.expiry().isEmpty() || PendingPop.isEndedBy(command)) {
            return NONE;
        }
        long millis = edit.expiry().getAsLong();
        return new PopChanges(
                withLeaf(ports, rows, leaf -> !leaf.isExpiredAt(nowMillis) && leaf.expiresMillis() != millis),
                row -> row.renew(millis));
    }

    static PopChanges ofDelete(CollectionPorts ports, Key key) {
        Set<Key> rows = ports.rows().staging().pops().rowsOf(key);
        return rows.isEmpty() ? NONE : new PopChanges(withLeaf(ports, rows, _ -> true), PopChanges::remove);
    }

    private static SequencedMap<Key, Row> withLeaf(CollectionPorts ports, Set<Key> keys, Predicate<Leaf> test) {
        SequencedMap<Key, Row> found = new LinkedHashMap<>();
        for (Key key : keys) {
            Row row = ports.row(key);
            if (row.leaves().stream().anyMatch(test)) {
                found.put(key, row);
            }
        }
        return found;
    }

    private static void remove(RowEdit row) {
        row.remove(_ -> true);
    }

    boolean areNone() {
        return records.isEmpty();
    }

    /** Adds the changes to a write of the key, or of one of the records. */
    KeyWrite addTo(KeyWrite write) {
        records.forEach(
                (key, row) -> change.accept(key.equals(write.key()) ? write.inline() : write.pendingPop(key, row)));
        return write;
    }
}
