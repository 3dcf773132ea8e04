package io.dotkv.engine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class ProbeGateTest {
    private static final int READS = 10_000;

    private final ProbeGate gate = new ProbeGate();
    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void everyReadProbesWhileMostProbesHit() {
        assertThat(probesAt(0.8)).isEqualTo(READS);
    }

    @Test
    void fewReadsProbeWhileMostProbesMiss() {
        assertThat(probesAt(0.2)).isBetween(READS / 200, READS / 50);
    }

    @Test
    void itOpensSoonAfterTheCacheHasBecomeUseful() {
        assertThat(probesAt(0)).isLessThan(READS / 10);

        assertThat(probesAt(1)).isGreaterThan(READS - 2_300);
    }

    private int probesAt(double hitRate) {
        int probes = 0;
        for (int read = 0; read < READS; read++) {
            if (gate.admits()) {
                gate.probed(random.nextDouble() < hitRate);
                probes++;
            }
        }
        return probes;
    }
}
