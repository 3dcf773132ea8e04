package io.dotkv.simulation.workload;

import static java.util.function.UnaryOperator.identity;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.testkit.PlantedSeeds;
import io.dotkv.simulation.Run;
import io.dotkv.simulation.RunOptions;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.strict.Transaction;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The checks of job queues can fail: each finds the fault that is planted for it. */
@Tag("simulation")
@Tag("soak")
@Tag("planted")
class PlantedJobFaultsTest {

    /**
     * A script removes at once if its plan is nil. A job is then lost only if the script has parts at several homes,
     * and one of them is not committed. Random faults rarely hit that moment, so some commits are lost on purpose.
     */
    @Test
    void aScriptThatRemovesAJobBeforeItHasAddedItElsewhereIsFound() {
        assertFound(
                "a script removes at once",
                5,
                losingCommits(readingInsteadOf(".plan", "1000000")),
                "JobsSurvive",
                "is lost");
    }

    @Test
    void aMoveThatLeavesItsJobInTheQueueIsFound() {
        assertFound("a move only copies", 3, readingInsteadOf(".rpopmoved", "-1"), "CalmJobsMoveAtomically", "");
    }

    @Test
    void strictProgramsThatOverwriteEachOtherAreFound() {
        assertFound(
                "conditions are ignored",
                3,
                WorkloadFaults.proposals(all -> new Transaction(List.of(), all.changes()), identity(), identity()),
                "StrictJobsMoveAtomically",
                "");
    }

    @Test
    void lostCommitsAloneLoseNoJob() {
        assertThat(Run.of(2, options(5, losingCommits(FaultHooks.NONE))).violations())
                .noneMatch(found -> found.how().contains("is lost"));
    }

    /** Each storage loses every third commit. */
    private static FaultHooks losingCommits(FaultHooks planted) {
        return new FaultHooks() {
            @Override
            public Storage storage(NodeId node, Storage real) {
                AtomicInteger commits = new AtomicInteger();
                return new TamperedStorage(planted.storage(node, real))
                        .on(
                                BatchCall.CommitProgram.class,
                                call -> commits.incrementAndGet() % 3 == 0
                                        ? CompletableFuture.completedFuture(Outcome.unknown("it was lost"))
                                        : real.call(call));
            }
        };
    }

    private static FaultHooks readingInsteadOf(String verb, String index) {
        return PlantedRedisFaultsTest.commands(right -> right.verb().name().equals(verb)
                ? Command.of(Verbs.named("lindex"), right.key(), Bytes.utf8(index))
                : right);
    }

    private static void assertFound(String fault, int nodes, FaultHooks hooks, String check, String words) {

        PlantedSeeds.of(PlantedJobFaultsTest.class)
                .assertFound(
                        fault,
                        60,
                        seed -> Run.of(seed, options(nodes, hooks)).violations().stream()
                                .anyMatch(found -> found.invariant().equals(check)
                                        && found.how().contains(words)));
    }

    private static RunOptions options(int nodes, FaultHooks hooks) {
        return RunOptions.defaults()
                .withNodes(nodes)
                .with(RunOptions.Workload.JOBS)
                .withFittings(hooks);
    }
}
