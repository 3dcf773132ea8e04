package io.dotkv.engine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.simulated.HeapEngine;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PacedWritesTest {
    private static final long MILLISECOND = 1_000_000;

    private final List<Long> pauses = new ArrayList<>();
    private long nowNanos;
    private long rate;
    private final Engine engine = new PacedWrites(new HeapEngine(), () -> rate, () -> nowNanos, nanos -> {
        pauses.add(nanos);
        nowNanos += nanos;
    });

    private void writeOneMegabyte() {
        for (int each = 0; each < 1000; each++) {
            Engine.Batch batch = new Engine.Batch();
            batch.put(new byte[4], new byte[980]);
            engine.write(batch, false);
        }
    }

    @Test
    void writersKeepToTheRateInShortPausesUntilItIsLifted() {
        rate = 4_000_000;
        writeOneMegabyte();
        assertThat(pauses).hasSize(250).containsOnly(MILLISECOND);

        rate = 0;
        nowNanos += 100 * MILLISECOND;
        writeOneMegabyte();
        assertThat(pauses).hasSize(250);
    }

    @Test
    void theLowestRateMakesNoLongPause() {
        rate = 1;
        writeOneMegabyte();
        assertThat(pauses).containsOnly(100 * MILLISECOND);
    }
}
