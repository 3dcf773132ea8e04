package io.dotkv.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.simulation.Run;
import io.dotkv.simulation.RunOptions;
import io.dotkv.simulation.machine.FaultHooks;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The check of renewals can fail. */
@Tag("simulation")
class PlantedRenewalFaultsTest {
    private static boolean isFound(Supplier<FaultHooks> fault) {
        RunOptions options = RunOptions.defaults().withNodes(3).with(RunOptions.Workload.FEEDS);
        return IntStream.rangeClosed(1, 40)
                .anyMatch(seed -> Run.of(seed, options.withFittings(fault.get())).violations().stream()
                        .anyMatch(violation -> violation.invariant().equals("RenewalsChangeOnlyTheExpiry")));
    }

    @Test
    void renewalsThatCopyAreFound() {
        assertThat(isFound(WorkloadFaults::renewalsCopy)).isTrue();
    }

    @Test
    void replicasThatIgnoreRenewalsAreFound() {
        assertThat(isFound(WorkloadFaults::renewalsAreIgnored)).isTrue();
    }
}
