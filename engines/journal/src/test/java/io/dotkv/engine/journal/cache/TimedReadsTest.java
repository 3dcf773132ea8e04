package io.dotkv.engine.journal.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.simulated.HeapEngine;
import org.junit.jupiter.api.Test;

class TimedReadsTest {
    private static final long MILLISECOND = 1_000_000;

    private long nowNanos;
    private long sleeps;
    private Runnable read = () -> {};
    private final Engine engine = new TimedReads(
            new ForwardingEngine(new HeapEngine()) {
                @Override
                public byte[] get(byte[] key) {
                    read.run();
                    return key;
                }
            },
            () -> nowNanos,
            () -> sleeps);

    private void get(int count, long nanos, boolean waits) {
        read = () -> {
            nowNanos += nanos;
            sleeps += waits ? 1 : 0;
        };
        for (int each = 0; each < count; each++) {
            var _ = engine.get(new byte[1]);
        }
    }

    @Test
    void readsAreSlowWhileATenthOfThemWaits() {
        for (int round = 0; round < 20; round++) {
            get(9, 1, false);
            get(1, MILLISECOND, true);
        }
        assertThat(engine.readsSlowly()).isTrue();
        get(200, 1, false);
        assertThat(engine.readsSlowly()).isFalse();
    }

    @Test
    void busyProcessorsAreNoSlowDisk() {
        get(100, MILLISECOND, false);
        assertThat(engine.readsSlowly()).isFalse();
    }

    @Test
    void anEngineThatIsNotReadAnyMoreIsNotSlow() {
        get(100, MILLISECOND, true);
        nowNanos += 10_000 * MILLISECOND;
        assertThat(engine.readsSlowly()).isFalse();
    }
}
