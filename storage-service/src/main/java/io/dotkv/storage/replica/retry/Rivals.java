package io.dotkv.storage.replica.retry;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The other writes of a key that have several attempts. Two such writes can supersede each other: one replica applies
 * the first and then the second, and another applies them the other way round. If both were settled, the key would be
 * left without a value, though nobody has deleted it.
 *
 * <p>An attempt that has replaced one attempt of a rival causes the removal of the rival's other attempts. So it
 * answers for all that those have replaced, too.
 *
 * @param records of all rivals
 * @param reduced those of them of which an attempt has been removed as superseded
 */
public record Rivals(List<WriteRecord> records, Set<WriteRecord> reduced) {

    /** Whether an attempt with a leaf at this path has replaced none of some events, not even through rivals. */
    boolean hasSpared(WriteRecord.Try attempt, List<Dot> events, Row row, Bytes path) {
        List<WriteRecord> left = new ArrayList<>(records);
        left.removeIf(rival -> !reduced.contains(rival) && !isAt(path, rival, row));
        DotSet reached = attempt.past();
        for (WriteRecord rival = take(left, reached); rival != null; rival = take(left, reached)) {
            for (WriteRecord.Try other : rival.tries()) {
                if (!isIn(reached, other)) {
                    if (other.past().isEmpty()) {
                        return false;
                    }
                    reached = reached.union(other.past());
                }
            }
        }
        return events.stream().noneMatch(reached::contains);
    }

    private static boolean isAt(Bytes path, WriteRecord rival, Row row) {
        return row.leaves().stream().anyMatch(leaf -> leaf.path().equals(path) && rival.has(leaf.dot()));
    }

    /** Removes and returns a rival that has an attempt among some events. */
    private static @Nullable WriteRecord take(List<WriteRecord> rivals, DotSet events) {
        for (int index = 0; index < rivals.size(); index++) {
            if (rivals.get(index).tries().stream()
                    .anyMatch(each -> each.dots().stream().anyMatch(events::contains))) {
                return rivals.remove(index);
            }
        }
        return null;
    }

    private static boolean isIn(DotSet events, WriteRecord.Try attempt) {
        return attempt.dots().stream().allMatch(events::contains);
    }
}
