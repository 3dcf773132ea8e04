package io.dotkv.storage.program;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.storage.local.StorageSettings;
import io.dotkv.storage.shard.EngineHealth;
import io.dotkv.storage.shard.JointRounds;
import io.dotkv.storage.simulated.HeapEngine;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StagedProgramsTest {
    private static final long FULL_BYTES = 32 << 20;
    private static final Key KEY = Key.of("k");

    private final HeapEngine engine = new HeapEngine();
    private final EngineHealth health = new EngineHealth(engine, _ -> {});
    private final StagedPrograms programs = new StagedPrograms(
            engine,
            health,
            new JointRounds(
                    List.of(),
                    StorageSettings.defaults(StorageSettings.Durability.SYNC, 1).shards(),
                    health),
            new SimulatedTime(1),
            FULL_BYTES);

    @Test
    void programsWithOneLargeValueGoOnWhenFirstWritesHaveFilledTheMemory() {
        assertThat(fillWithFirstWrites(2_000_000)).hasSizeGreaterThan(16).allMatch(programs::hasRoomFor);
    }

    @Test
    void largeProgramsLeaveTheReserveToSmallOnes() {
        assertThat(fillWithFirstWrites(FULL_BYTES / 8)).hasSize(10).noneMatch(programs::hasRoomFor);
    }

    private List<StagedProgram> fillWithFirstWrites(long bytes) {
        List<StagedProgram> begun = new ArrayList<>();
        while (programs.hasRoomFor(new StagedProgram(0, 0))) {
            begun.add(new StagedProgram(begun.size() + 1, 0));
            programs.holds(begun.getLast(), KEY, bytes);
        }
        return begun;
    }
}
