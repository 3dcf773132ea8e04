package io.dotkv.storage.replica.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import java.util.List;
import org.junit.jupiter.api.Test;

class HotRowsTest {
    private static final int LIMIT_BYTES = 16 << 10;
    private static final Key KEY = Key.of("k");

    private final HotRowTable table = new HotRowTable(LIMIT_BYTES);
    private final HotRows hot = new HotRows(table);

    @Test
    void keysThatAreWrittenOnceTakeNoMemoryAndOneThatIsReadAgainAndAgainDoes() {
        for (int number = 0; number < 1_000; number++) {
            hot.read(Key.of("k" + number), Row.EMPTY);
            hot.written(Key.of("k" + number), rowOf(10));
        }
        assertThat(table.sizeBytes()).isZero();

        List.of(1, 2, 3).forEach(_ -> hot.read(KEY, Row.EMPTY));

        assertThat(hot.get(KEY)).isEqualTo(Row.EMPTY);
    }

    @Test
    void theRowsThatWereUsedLastStayWithinTheLimit() {
        hot.keepEveryRead(true);
        hot.read(KEY, rowOf(100));

        for (int number = 0; number < 1_000; number++) {
            hot.read(Key.of("k" + number), rowOf(number));
            assertThat(hot.get(KEY)).isNotNull();
            assertThat(table.sizeBytes()).isLessThanOrEqualTo(LIMIT_BYTES);
        }

        assertThat(hot.get(Key.of("k0"))).isNull();
    }

    @Test
    void aRowThatOutgrowsTheCacheLeavesIt() {
        hot.keepEveryRead(true);
        hot.read(KEY, rowOf(10));

        hot.written(KEY, rowOf(LIMIT_BYTES));

        assertThat(hot.get(KEY)).isNull();
        assertThat(table.sizeBytes()).isZero();
    }

    @Test
    void aReplicaSeesNeitherTheRowsOfAnotherNorThoseThatItHasForgotten() {
        hot.keepEveryRead(true);
        hot.read(KEY, rowOf(10));

        assertThat(new HotRows(table).get(KEY)).isNull();

        hot.clear();

        assertThat(hot.get(KEY)).isNull();
    }

    private static Row rowOf(int valueBytes) {
        Leaf value =
                new Leaf(new Dot(new Actor(1, 1), 1), Bytes.EMPTY, HybridTime.ZERO, Bytes.wrap(new byte[valueBytes]));
        return new Row(List.of(value), DotSet.EMPTY);
    }
}
