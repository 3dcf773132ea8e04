package io.dotkv.storage.replica.write;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.LeafKind;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;

/**
 * Finds the strings and fields of hashes that this region and another one have written concurrently. A delta does not
 * say whether a script has made it. Several such fields in one change are the sign that both regions have created the
 * same record, such as a job.
 *
 * @param hasFar whether the partition has replicas in other regions
 * @param isFar whether the node with a number is in another region
 */
public record FarConflictCheck(BooleanSupplier hasFar, IntPredicate isFar, FarConflictTally tally) {

    /** @param known the clock before the change that has led to the row */
    void joined(Key row, Row after, DotSet known) {
        if (after.leaves().size() < 2 || !hasFar.getAsBoolean()) {
            return;
        }
        Key key = row.isInternal() ? ElementRows.ownerOf(row) : row;
        Map<Bytes, Leaf> arrived = new HashMap<>();
        for (Leaf leaf : after.leaves()) {
            if (!known.contains(leaf.dot()) && isValue(leaf)) {
                arrived.put(leaf.path(), leaf);
            }
        }
        if (key != null && !arrived.isEmpty()) {
            count(DatabaseKeys.databaseOf(key), after, known, arrived);
        }
    }

    private void count(int database, Row after, DotSet known, Map<Bytes, Leaf> arrived) {
        int shared = 0;
        int lost = 0;
        for (Leaf old : after.leaves()) {
            Leaf rival = arrived.get(old.path());
            if (rival != null
                    && known.contains(old.dot())
                    && !old.isExpiredAt(rival.time().millis())
                    && isFar.test(old.dot().actor().node())
                            != isFar.test(rival.dot().actor().node())) {
                arrived.remove(old.path());
                shared++;
                lost += old.payload().equals(rival.payload()) ? 0 : 1;
            }
        }
        if (lost > 0) {
            tally.add(database, lost, shared > 1);
        }
    }

    private static boolean isValue(Leaf leaf) {
        return leaf.path().isEmpty()
                || (leaf.path().array()[0] == Kind.HASH.pathCode() && LeafKind.of(leaf) == LeafKind.VALUE);
    }
}
