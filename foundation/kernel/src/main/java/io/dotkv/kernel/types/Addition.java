package io.dotkv.kernel.types;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.LeafKind;
import java.util.ArrayList;
import java.util.List;

/**
 * The amount that an update added to one counter.
 *
 * @param path the path of the counter inside its key
 * @param step the index of this addition in {@link Update#steps}
 */
public record Addition(Bytes path, int step, long amount) {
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
        return LeafKind.isCounter(path.array());
    }
}
