package io.dotkv.kernel.types;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.ArrayList;
import java.util.List;

/**
 * The amount that an update added to one counter.
 *
 * @param path of the counter inside its key
 * @param step which step of the update it was, from 0
 * @param amount negative when it took away
 */
public record Addition(Bytes path, int step, long amount) {
    /** The additions of an update, in order. */
    public static List<Addition> of(Update update) {
        List<Addition> additions = new ArrayList<>();
        for (int step = 0; step < update.steps().size(); step++) {
            Step each = update.steps().get(step);
            if (each.change() instanceof TypeChange.Increase(long amount)) {
                additions.add(new Addition(each.place().path(), step, amount));
            }
        }
        return additions;
    }

    /** Whether the leaves at a path are the shares of a counter, of a score, or of decimal increments. */
    public static boolean isCounter(Bytes path) {
        if (path.isEmpty() || path.array()[path.length() - 1] != DataType.COUNTER.code()) {
            return ElementLeaves.isDecimal(path);
        }
        try {
            DataType type = LeafPath.of(path).place().type();
            return type == DataType.COUNTER || type == DataType.SORTED_SET;
        } catch (MalformedException e) {
            return false;
        }
    }
}
