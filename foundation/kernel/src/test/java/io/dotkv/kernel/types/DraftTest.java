package io.dotkv.kernel.types;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DraftTest {
    private static final Key KEY = Key.of("k");
    private static final HybridTime TIME = HybridTime.ofMillis(5);

    /** Each of six dots is unknown, in the clock, a leaf, or in the residual context. */
    @Test
    void theShortRemovalEqualsTheDraftedOneForEachSmallRow() throws ImpossibleChangeException {
        Dot next = new Dot(new Actor(1, 1), 4);
        for (int shape = 0; shape < 1 << 12; shape++) {
            List<Leaf> leaves = new ArrayList<>();
            DotSet clock = DotSet.EMPTY;
            DotSet residual = DotSet.EMPTY;
            for (int at = 0; at < 6; at++) {
                Dot dot = new Dot(new Actor(1 + at / 3, 1), 1 + at % 3);
                int state = (shape >> (2 * at)) & 3;
                clock = state == 1 || state == 2 ? clock.with(dot) : clock;
                residual = state == 3 ? residual.with(dot) : residual;
                if (state == 2) {
                    leaves.add(new Leaf(dot, Bytes.EMPTY, TIME, Bytes.utf8("v"), 0));
                }
            }
            Row exported = new Row(leaves, residual).fill(clock);
            RowEdit edit = new RowEdit();
            edit.remove(_ -> true);

            assertThat(Draft.removalOfAll(KEY, exported, next))
                    .isEqualTo(edit.draft(KEY, exported, next, TIME, 5).delta(DotSet.EMPTY));
        }
    }
}
