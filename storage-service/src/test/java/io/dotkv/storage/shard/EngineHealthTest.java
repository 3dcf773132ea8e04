package io.dotkv.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.storage.api.engine.ScriptedEngine;
import io.dotkv.storage.simulated.HeapEngine;
import org.junit.jupiter.api.Test;

class EngineHealthTest {
    private static final long MILLIS = 1_000_000;

    private final ScriptedEngine engine = new ScriptedEngine(new HeapEngine());
    private final EngineHealth health = new EngineHealth(engine, failure -> {});

    @Test
    void aShortStallShedsNothingAndALongOneDoesUntilItEnds() {
        assertThat(sheds(0)).isFalse();
        engine.stall(true);
        assertThat(sheds(250)).isFalse();
        assertThat(sheds(500)).isFalse();
        assertThat(sheds(750)).isTrue();
        engine.stall(false);
        assertThat(sheds(1000)).isFalse();
        engine.stall(true);
        assertThat(sheds(1250)).isFalse();
    }

    private boolean sheds(long millis) {
        health.look(millis * MILLIS);
        return health.shedsWrites();
    }
}
