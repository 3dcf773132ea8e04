package io.dotkv.storage.api;

import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import java.util.List;

/**
 * A mutation with its assigned dots: one, or for an update of data types one for each step.
 *
 * @param delta the change, to be carried to the other replicas
 * @param replaced how many leaves it replaced at this replica
 * @param repeated whether the request id was known, so that this is the event of an earlier try
 */
public record StampedWrite(Delta delta, int replaced, boolean repeated) {
    /** The first try of a mutation that has made one row out of another. Equal values that went are counted once. */
    public static StampedWrite of(Delta delta, Row before, Row after) {
        if (before.leaves().size() < 2) {
            boolean isReplaced = !before.leaves().isEmpty()
                    && after.leaf(before.leaves().getFirst().dot()).isEmpty();
            return new StampedWrite(delta, isReplaced ? 1 : 0, false);
        }
        DotSet kept = after.dots();
        long replaced = before.leaves().stream()
                .filter(leaf -> !kept.contains(leaf.dot()))
                .map(leaf -> List.of(leaf.path(), leaf.payload()))
                .distinct()
                .count();
        return new StampedWrite(delta, (int) replaced, false);
    }

    /** Whether the delta of a put or delete brings any leaf besides its own value. */
    public boolean carriesOthers() {
        for (Leaf leaf : delta.leaves()) {
            if (!leaf.path().isEmpty() || !delta.events().contains(leaf.dot())) {
                return true;
            }
        }
        return false;
    }
}
