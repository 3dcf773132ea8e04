package io.dotkv.storage.replica.retry;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Row;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.replica.retry.WriteRecord.Try;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The writes of a key that have several attempts. Two such writes can supersede each other: one replica applies the
 * first and then the second, and another applies them the other way round. If both were settled, the key would be left
 * without a value, though nobody has deleted it.
 *
 * <p>An attempt that has replaced one attempt of a rival causes the removal of the rival's other attempts. So it
 * answers for all that those have replaced, too.
 *
 * @param isKnown whether an event with this name has been applied
 */
public record Rivals(Map<WriteId, WriteRecord> records, Predicate<WriteId> isKnown) {

    /**
     * All that an attempt may have replaced, itself or through rivals; empty if that is not known. A rival whose past
     * is unknown is left out if the path keeps the value of a write that has only one attempt.
     */
    DotSet pastOf(Try attempt, Row row, Bytes path) {
        DotSet reached = attempt.past();
        for (Try next = next(attempt, reached, row); next != null; next = next(attempt, reached, row)) {
            if (next.past().isEmpty() && !keepsValue(row, path)) {
                return DotSet.EMPTY;
            }
            reached = reached.union(next.past()).union(DotSet.of(next.dots()));
        }
        return reached;
    }

    private boolean keepsValue(Row row, Bytes path) {
        return row.leaves().stream()
                .anyMatch(leaf -> leaf.path().equals(path)
                        && records.values().stream().noneMatch(rival -> rival.has(leaf.dot())));
    }

    /** An attempt outside of some events that has been removed, or may be, because one among them is gone. */
    private @Nullable Try next(Try attempt, DotSet reached, Row row) {
        for (Map.Entry<WriteId, WriteRecord> rival : records.entrySet()) {
            WriteRecord record = rival.getValue();
            for (Try other : record.has(attempt.dot(0)) ? List.<Try>of() : record.tries()) {
                for (int step = 0; step < other.length(); step++) {
                    Dot dot = other.dot(step);
                    if (!reached.contains(dot)
                            && hasLost(record, step, reached, row)
                            && (row.leaf(dot).isPresent()
                                    || isKnown.test(rival.getKey().ofRemoval(other.actor())))) {
                        return other;
                    }
                }
            }
        }
        return null;
    }

    private static boolean hasLost(WriteRecord rival, int step, DotSet reached, Row row) {
        return rival.tries().stream()
                .anyMatch(each -> step < each.length()
                        && reached.contains(each.dot(step))
                        && row.leaf(each.dot(step)).isEmpty());
    }
}
