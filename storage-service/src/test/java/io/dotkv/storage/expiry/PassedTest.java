package io.dotkv.storage.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.storage.api.Isolation;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PassedTest {
    private final Passed passed = new Passed(0, 90_000, new Isolation(new TreeSet<>(List.of(1)), 20_000, 90_000));

    /** The last leaf is of a clock that is far ahead, and may as well have been written before the cut. */
    @ParameterizedTest
    @CsvSource({"1, 30000, false", "2, 30000, true", "1, 10000, true", "1, 2000000, true"})
    void duringACutOnlyWhatWasWrittenInsideAndMeanwhileExpires(int node, long writtenMillis, boolean isKept) {
        Dot dot = new Dot(new Actor(node, 1), 1);
        Leaf leaf = new Leaf(dot, Bytes.EMPTY, HybridTime.ofMillis(writtenMillis), Bytes.EMPTY, 40_000);

        assertThat(passed.keeps(new Row(List.of(leaf), DotSet.of(dot)))).isEqualTo(isKept);
    }
}
