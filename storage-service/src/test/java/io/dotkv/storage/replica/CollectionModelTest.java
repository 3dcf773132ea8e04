package io.dotkv.storage.replica;

import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.testkit.PlantedSeeds;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.kernel.testkit.Soak;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sets, hashes, sorted sets and lists on real replicas, against their definition. */
class CollectionModelTest {

    @Test
    void whateverHappensReplicasShowWhatTheHistorySaysAndNothingIsLeftOfAnEmptiedKey() {
        Seeds.run(Soak.size(4, 2_000), random -> new CollectionModel(random, CollectionFault.NONE).run());
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    @Tag("planted")
    void theModelNoticesEveryBrokenRule(CollectionFault fault) {
        PlantedSeeds.of(CollectionModelTest.class).assertFound(fault.name(), 1_000, seed -> {
            try {
                new CollectionModel(new SeededRandom(seed), fault).run();
                return false;
            } catch (AssertionError broken) {
                return true;
            }
        });
    }
}
