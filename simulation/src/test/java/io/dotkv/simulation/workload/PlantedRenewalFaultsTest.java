package io.dotkv.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.testkit.PlantedSeeds;
import io.dotkv.simulation.Run;
import io.dotkv.simulation.RunOptions;
import io.dotkv.simulation.machine.FaultHooks;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The check of renewals can fail. */
@Tag("simulation")
@Tag("planted")
class PlantedRenewalFaultsTest {
    private static void assertFound(String name, Supplier<FaultHooks> fault) {
        RunOptions options = RunOptions.defaults().withNodes(3).with(RunOptions.Workload.FEEDS);
        PlantedSeeds.of(PlantedRenewalFaultsTest.class)
                .assertFound(
                        name,
                        40,
                        seed -> Run.of(seed, options.withFittings(fault.get())).violations().stream()
                                .anyMatch(violation -> violation.invariant().equals("RenewalsChangeOnlyTheExpiry")));
    }

    @Test
    void renewalsThatCopyAreFound() {
        assertFound("renewals copy", WorkloadFaults::renewalsCopy);
    }

    @Test
    void replicasThatIgnoreRenewalsAreFound() {
        assertFound("renewals are ignored", WorkloadFaults::renewalsAreIgnored);
    }

    @Test
    void withoutAPlantedFaultNothingIsFound() {
        RunOptions options = RunOptions.defaults().withNodes(3).with(RunOptions.Workload.FEEDS);
        for (int seed = 1; seed <= 3; seed++) {
            assertThat(Run.of(seed, options).violations()).as("seed %d", seed).isEmpty();
        }
    }
}
