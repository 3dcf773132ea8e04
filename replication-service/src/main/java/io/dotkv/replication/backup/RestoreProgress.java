package io.dotkv.replication.backup;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.storage.api.RowPage.KeyedRow;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * How far a restore has come in one partition of the backup. It is a group of strict keys: the last key that was
 * passed, and an entry for each key whose elements are being written. Only by that entry can a later call tell a
 * collection that is partly restored from one that a client has written.
 */
record RestoreProgress(Group group) {

    Bytes lastKey() {
        return group.entry(Bytes.EMPTY).map(Group.Entry::value).orElse(Bytes.EMPTY);
    }

    /** The heads of a key of the backup, if its elements are being written. */
    Optional<List<Leaf>> heads(Key owner) throws MalformedException {
        Optional<Group.Entry> entry = group.entry(Element.digestOf(ElementRows.prefixOf(owner)));
        if (entry.isEmpty()) {
            return Optional.empty();
        }
        ByteReader in = new ByteReader(entry.get().value().array());
        var _ = in.readBytes();
        return Optional.of(Encoding.decodeRow(in.readBytes().array()).leaves());
    }

    /** Records that the elements of a key are to be written. */
    List<Transaction.Change> opening(KeyedRow owner) {
        List<Leaf> heads = owner.row().leaves().stream()
                .filter(leaf -> LargeCollections.headOf(leaf) != null)
                .toList();
        ByteWriter out = new ByteWriter(64);
        out.writeBytes(owner.key().bytes());
        out.writeBytes(Bytes.wrap(Encoding.encodeRow(new Row(heads, DotSet.EMPTY))));
        Bytes name = Element.digestOf(owner.key().bytes());
        return group.entry(name).isPresent()
                ? List.of()
                : List.of(new Transaction.Put(name, Bytes.wrap(out.toByteArray()), 0));
    }

    /** Records that all rows up to a key are passed, and forgets the keys whose elements are all among them. */
    List<Transaction.Change> passing(Bytes last, boolean isEnd) {
        List<Transaction.Change> changes = new ArrayList<>();
        if (lastKey().compareTo(last) < 0) {
            changes.add(new Transaction.Put(Bytes.EMPTY, last, 0));
        }
        group.entries().forEach((name, entry) -> {
            if (!name.isEmpty() && (isEnd || isBehind(last, entry.value()))) {
                changes.add(new Transaction.Delete(name));
            }
        });
        return changes;
    }

    private static boolean isBehind(Bytes last, Bytes entry) {
        try {
            Bytes prefix = new ByteReader(entry.array()).readBytes();
            return last.compareTo(prefix) > 0 && !last.startsWith(prefix);
        } catch (MalformedException e) {
            return true;
        }
    }
}
