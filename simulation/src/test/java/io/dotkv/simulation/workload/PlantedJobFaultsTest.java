package io.dotkv.simulation.workload;

import static java.util.function.UnaryOperator.identity;

import io.dotkv.commands.Command;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.testkit.PlantedSeeds;
import io.dotkv.simulation.Run;
import io.dotkv.simulation.RunOptions;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.strict.Transaction;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The checks of job queues can fail: each finds the fault that is planted for it. */
@Tag("simulation")
@Tag("soak")
@Tag("planted")
class PlantedJobFaultsTest {

    /** A script removes at once if its plan is nil. A job is then lost only if a fault interrupts the script. */
    @Test
    void aScriptThatRemovesAJobBeforeItHasAddedItElsewhereIsFound() {
        assertFound("a script removes at once", readingInsteadOf(".plan", "1000000"), "JobsSurvive", "is lost");
    }

    @Test
    void aMoveThatLeavesItsJobInTheQueueIsFound() {
        assertFound("a move only copies", readingInsteadOf(".rpopmoved", "-1"), "CalmJobsMoveAtomically", "");
    }

    @Test
    void strictProgramsThatOverwriteEachOtherAreFound() {
        assertFound(
                "conditions are ignored",
                WorkloadFaults.proposals(all -> new Transaction(List.of(), all.changes()), identity(), identity()),
                "StrictJobsMoveAtomically",
                "");
    }

    private static FaultHooks readingInsteadOf(String verb, String index) {
        return PlantedRedisFaultsTest.commands(right -> right.verb().name().equals(verb)
                ? Command.of(Verbs.named("lindex"), right.key(), Bytes.utf8(index))
                : right);
    }

    private static void assertFound(String fault, FaultHooks hooks, String check, String words) {
        RunOptions options = RunOptions.defaults()
                .withNodes(3)
                .with(RunOptions.Workload.JOBS)
                .withFittings(hooks);
        PlantedSeeds.of(PlantedJobFaultsTest.class)
                .assertFound(
                        fault,
                        60,
                        seed -> Run.of(seed, options).violations().stream()
                                .anyMatch(found -> found.invariant().equals(check)
                                        && found.how().contains(words)));
    }
}
