package io.dotkv.storage.replica;

import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.testkit.PlantedSeeds;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.kernel.testkit.Soak;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Streams on real replicas, against their laws. */
class StreamModelTest {

    @Test
    void whateverHappensNoEntryIsLostOrComesBackAndTheGroupDeliversEach() {
        Seeds.run(Soak.size(3, 2_000), random -> new StreamModel(random, StreamFault.NONE).run());
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    @Tag("planted")
    void theModelNoticesEveryBrokenRule(StreamFault fault) {
        PlantedSeeds.of(StreamModelTest.class).assertFound(fault.name(), 100, seed -> {
            try {
                new StreamModel(new SeededRandom(seed), fault).run();
                return false;
            } catch (AssertionError broken) {
                return String.valueOf(broken.getMessage()).contains(fault.brokenLaw);
            }
        });
    }
}
