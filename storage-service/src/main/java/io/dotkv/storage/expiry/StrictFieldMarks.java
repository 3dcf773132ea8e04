package io.dotkv.storage.expiry;

import io.dotkv.commands.verbs.MemoryValue;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Proposal;
import io.dotkv.storage.replica.store.ExpiryIndex;
import io.dotkv.storage.replica.store.ExpiryIndex.Mark;
import io.dotkv.storage.replica.write.RowChange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The entries of the {@link ExpiryIndex}, called marks, for the times at which fields of strict hashes expire. That
 * index lists the keys of a replica by the time at which something in them expires. The replica reads each mark when it
 * is due, tells those who listen for changes and expiries, and drops the mark.
 *
 * <p>No proposal is made when a field expires, so the listeners learn of that expiry only through its mark. The key of
 * a mark is the name of the hash behind a prefix that no row has.
 */
final class StrictFieldMarks {
    private static final Bytes PREFIX = Key.RESERVED.concat(Bytes.utf8("f"));

    private StrictFieldMarks() {}

    /** The key of the strict hash that a mark stands for; null if the mark is not one of this class. */
    static @Nullable Bytes hashOf(Mark mark) {
        Bytes name = mark.key().bytes();
        return name.startsWith(PREFIX)
                ? Bytes.wrap(Arrays.copyOfRange(name.array(), PREFIX.length(), name.length()))
                : null;
    }

    /** Stages what the change of a row does to the marks, and returns the new marks. */
    static List<Mark> move(ExpiryIndex index, Key row, RowChange change) {
        if (!row.bytes().startsWith(KeySpace.KEYS.prefix())) {
            return List.of();
        }
        Row before = change.before() == null ? Row.EMPTY : change.before();
        if (!mayHaveMarks(before) && !mayHaveMarks(change.after())) {
            return List.of();
        }
        Optional<Proposal> old = newest(before);
        Optional<Proposal> next = newest(change.after());
        Set<Mark> had = old.map(StrictFieldMarks::marksOf).orElseGet(LinkedHashSet::new);
        // Strict keys that were stored in a data folder of format 5 have no marks in the index, even if they are in
        // "had". So all marks of a row are written whenever its proposal comes from another actor than before. That
        // includes the first proposal after an upgrade, because the restart gives a node a new actor.
        boolean isNewActor = !old.map(each -> each.dot().actor())
                .equals(next.map(each -> each.dot().actor()));
        List<Mark> added = new ArrayList<>();
        for (Mark mark : next.map(StrictFieldMarks::marksOf).orElseGet(LinkedHashSet::new)) {
            boolean isNew = !had.remove(mark);
            if (isNew) {
                added.add(mark);
            }
            if (isNew || isNewActor) {
                index.move(mark.key(), 0, mark.millis());
            }
        }
        // A field that has expired before the change keeps its mark, because listeners may not have been told yet.
        long passedMillis = ExpiryIndex.dueMillis(next.map(Proposal::wallMillis).orElse(0L));
        had.stream()
                .filter(mark -> mark.millis() > passedMillis)
                .forEach(mark -> index.move(mark.key(), mark.millis(), 0));
        return added;
    }

    /** A quick check, so that nearly no write has to decode the strict keys of its row. */
    private static boolean mayHaveMarks(Row row) {
        for (Leaf leaf : row.leaves()) {
            if (MemoryValue.mayContainExpiringFields(leaf.payload())) {
                return true;
            }
        }
        return false;
    }

    private static Optional<Proposal> newest(Row row) {
        try {
            return Proposal.newestOf(row.leaves());
        } catch (MalformedException e) {
            return Optional.empty();
        }
    }

    private static Set<Mark> marksOf(Proposal proposal) {
        Set<Mark> marks = new LinkedHashSet<>();
        proposal.group().entries().forEach((name, entry) -> {
            long endMillis = entry.ttlMillis() == 0 ? 0 : proposal.wallMillis() + entry.ttlMillis();
            for (long millis : MemoryValue.fieldExpiriesBeforeEnd(entry.value(), endMillis)) {
                marks.add(new Mark(ExpiryIndex.dueMillis(Leaf.boundedExpiry(millis)), new Key(PREFIX.concat(name))));
            }
        });
        return marks;
    }
}
