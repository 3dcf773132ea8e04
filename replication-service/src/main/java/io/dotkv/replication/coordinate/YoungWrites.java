package io.dotkv.replication.coordinate;

import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Renewal;
import io.dotkv.kernel.Row;
import java.util.Objects;
import java.util.Optional;

/**
 * The writes that are probably still on their way to some replicas: those whose time is close to a wall time, on either
 * side, since clocks differ. A wrong guess costs a needless repair, or leaves one to the next pull.
 */
record YoungWrites(long wallMillis) {
    static final long MAX_AGE_MILLIS = 100;

    /** Whether a row lacks only such writes of a join that includes it. */
    boolean areAllMissingIn(Row row, Row joined) {
        boolean lacksLeaves = false;
        for (Leaf leaf : joined.leaves()) {
            Optional<Leaf> had = row.leaf(leaf.dot());
            if (had.isEmpty() || !Objects.equals(had.get().renewal(), leaf.renewal())) {
                // A young renewal does not excuse the lack of an old leaf.
                if (!isYoung(had.isEmpty() ? leaf.time() : lastChangeOf(leaf))) {
                    return false;
                }
                lacksLeaves = true;
            }
        }
        // A delete leaves no time, but it is later than what it removed.
        return lacksLeaves
                || row.leaves().stream()
                        .allMatch(leaf -> joined.leaf(leaf.dot()).isPresent() || isYoung(leaf.time()));
    }

    private static HybridTime lastChangeOf(Leaf leaf) {
        Renewal renewal = leaf.renewal();
        return renewal == null ? leaf.time() : renewal.time();
    }

    private boolean isYoung(HybridTime time) {
        return Math.abs(wallMillis - time.millis()) < MAX_AGE_MILLIS;
    }
}
