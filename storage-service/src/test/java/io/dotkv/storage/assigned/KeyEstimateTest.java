package io.dotkv.storage.assigned;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.simulated.HeapEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class KeyEstimateTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final PartitionId PARTITION = new PartitionId(0);

    private final Engine engine = new HeapEngine();
    private final KeyEstimate estimate = new KeyEstimate(List.of(PARTITION));

    @Test
    void fewKeysAreCountedAgainUnlessARecentNumberWillDo() {
        fillTo(1);
        assertThat(estimate.keys(engine, 0)).isEqualTo(1);
        fillTo(2);

        assertThat(estimate.recentKeys(engine, SECOND)).isEqualTo(1);
        assertThat(estimate.keys(engine, SECOND)).isEqualTo(2);
    }

    @Test
    void aLargeSampleIsReusedForAWhileAndAsLongAsTheNextOneTakes() {
        fillTo(2_000);
        assertThat(estimate.keys(engine, 0)).isEqualTo(2_000);
        fillTo(2_001);
        List<Long> meanwhile = new ArrayList<>();
        Engine slow = new ForwardingEngine(engine) {
            @Override
            public Cursor scan(byte[] from, byte[] to) {
                meanwhile.add(estimate.keys(engine, 60 * SECOND));
                meanwhile.add(estimate.recentKeys(engine, 60 * SECOND));
                return super.scan(from, to);
            }
        };

        assertThat(estimate.keys(engine, SECOND)).isEqualTo(2_000);
        assertThat(estimate.keys(slow, 3 * SECOND)).isEqualTo(2_001);
        assertThat(meanwhile).containsOnly(2_000L);
    }

    @Test
    void anOldSampleIsNotReusedWhileTheNextOneIsTaken() {
        fillTo(1);
        assertThat(estimate.recentKeys(engine, 0)).isEqualTo(1);
        fillTo(2);
        List<Long> meanwhile = new ArrayList<>();
        Engine slow = new ForwardingEngine(engine) {
            @Override
            public Cursor scan(byte[] from, byte[] to) {
                meanwhile.add(estimate.recentKeys(engine, 1_200 * SECOND));
                return super.scan(from, to);
            }
        };

        assertThat(estimate.recentKeys(slow, 1_200 * SECOND)).isEqualTo(2);
        assertThat(meanwhile).containsOnly(2L);
    }

    private void fillTo(int keys) {
        Engine.Batch batch = new Engine.Batch();
        for (int number = 0; number < keys; number++) {
            batch.put(new EngineKeys(PARTITION).row(Key.of("key " + number)), new byte[10]);
        }
        engine.write(batch, false);
    }
}
