package io.dotkv.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.testkit.Soak;
import io.dotkv.simulation.machine.SimulatedEngine;
import io.dotkv.simulation.system.WatchedRun;
import io.dotkv.simulation.workload.DeletingClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs of whole clusters: seeds that failed once, and a fixed set for each workload. {@code dotkv.seed} runs one seed
 * alone.
 */
@Tag("simulation")
class RunTest {
    private static final int FIXED = Soak.size(12, 150);

    /** The short form has only the newest, since changes of the code have given most others another run. */
    static List<KnownSeeds.Known> knownSeeds() {
        List<KnownSeeds.Known> all = KnownSeeds.all();
        return all.subList(Soak.size(Math.max(0, all.size() - 3), 0), all.size());
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("knownSeeds")
    void aSeedThatFailedOnceDoesNotFailAgain(KnownSeeds.Known known) {
        assertHolds(WatchedRun.of(known.seed(), known.options()));
    }

    @Test
    void everythingHoldsInClustersOfOne() {
        LongStream.rangeClosed(1, 5)
                .forEach(seed ->
                        assertHolds(WatchedRun.of(seed, RunOptions.defaults().withNodes(1))));
    }

    @ParameterizedTest
    @EnumSource(names = {"STRICT", "FEEDS"})
    void everythingHoldsWithOtherWorkloads(RunOptions.Workload workload) {
        RunOptions options = RunOptions.defaults().withDataLoss().with(workload);
        for (long seed = 1; seed <= Soak.size(6, 40); seed++) {
            assertThat(WatchedRun.of(seed, options).violations())
                    .as("dotkv sim --data-loss --workload %s --seed %d", workload, seed)
                    .isEmpty();
        }
        assertThat(Run.of(1, options).traceHash()).isEqualTo(Run.of(1, options).traceHash());
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS", "DATABASES", "JOBS", "REGIONAL", "TICKETS", "ORDER"})
    void everythingHoldsWithClientsOfTheRedisPort(RunOptions.Workload workload) {
        RunOptions options = RunOptions.defaults().withDataLoss().with(workload);
        for (long seed = 5; seed <= Soak.size(5, 40); seed++) {
            assertThat(WatchedRun.of(seed, options).violations())
                    .as("dotkv sim --data-loss --workload %s --seed %d", workload, seed)
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void everythingHoldsWithRegions(RunOptions.Workload workload) {
        RunOptions options = RunOptions.defaults().withRegions().withDataLoss().with(workload);
        for (long seed = 1; seed <= Soak.size(1, 40); seed++) {
            assertThat(WatchedRun.of(seed, options).violations())
                    .as("dotkv sim --regions --data-loss --workload %s --seed %d", workload, seed)
                    .isEmpty();
        }
    }

    @Test
    void everythingHoldsWithDisksThatReadSlowly() {
        RunOptions options = RunOptions.defaults().withNodes(3).withRules().with(RunOptions.Workload.ORDER);
        for (long seed = 3; seed <= Soak.size(3, 60); seed += 3) {
            assertThat(WatchedRun.of(seed, options).violations())
                    .as("dotkv sim --nodes 3 --rules --workload order --seed %d", seed)
                    .isEmpty();
        }
    }

    @Test
    void everythingHoldsWhileLargeCollectionsAreDeleted() {
        LongStream.iterate(2_000_000, seed -> seed + 1)
                .filter(DeletingClient::takesPart)
                .limit(Integer.getInteger("dotkv.simulation.runs", Soak.size(2, 100)))
                .forEach(seed -> assertThat(
                                WatchedRun.of(seed, RunOptions.defaults().withDataLoss())
                                        .violations())
                        .as("dotkv sim --data-loss --seed %d", seed)
                        .isEmpty());
    }

    @ParameterizedTest
    @EnumSource(names = {"JOURNAL", "LOG"})
    void everythingHoldsOnTheFilesOfEachEngine(SimulatedEngine engine) {
        RunOptions options = RunOptions.defaults().withDataLoss().with(engine);
        for (long seed = 1; seed <= Soak.size(2, 100); seed++) {
            assertThat(WatchedRun.of(seed, options).violations())
                    .as("dotkv sim --data-loss --engine %s --seed %d", engine, seed)
                    .isEmpty();
        }
    }

    @Test
    void everythingHoldsInAFixedSetOfRunsThatDifferAndGetWorkDone() {
        List<RunResult> results = LongStream.rangeClosed(1, FIXED)
                .mapToObj(seed -> WatchedRun.of(seed, RunOptions.defaults()))
                .toList();

        results.forEach(RunTest::assertHolds);
        assertThat(results).extracting(RunResult::traceHash).doesNotHaveDuplicates();
        assertThat(results.stream().mapToLong(RunResult::writes).sum()).isGreaterThan(50L * FIXED);
        assertThat(results.stream().mapToLong(RunResult::reads).sum()).isGreaterThan(25L * FIXED);
    }

    @Test
    @Tag("soak")
    @EnabledIfSystemProperty(named = "dotkv.seed", matches = "-?\\d+")
    void everythingHoldsWithTheGivenSeed() {
        assertHolds(WatchedRun.of(Long.getLong("dotkv.seed"), RunOptions.defaults()));
    }

    private static void assertHolds(RunResult result) {
        assertThat(result.violations())
                .as("seed %d; replay it with its trace by: dotkv sim --seed %d", result.seed(), result.seed())
                .isEmpty();
    }

    @Test
    void theSameSeedGivesTheSameTrace() {
        for (long seed = 101; seed <= Soak.size(101, 105); seed++) {
            List<String> first = traceOf(seed);
            List<String> second = traceOf(seed);
            assertThat(second).isEqualTo(first);
            assertThat(first).hasSizeGreaterThan(100);
            assertThat(Run.of(seed, RunOptions.defaults()).traceHash())
                    .isEqualTo(Run.of(seed, RunOptions.defaults()).traceHash());
        }
    }

    private static List<String> traceOf(long seed) {
        List<String> trace = new ArrayList<>();
        var _ = Run.of(seed, RunOptions.defaults().withTrace(trace::add));
        return trace;
    }

    @Test
    void theSameSeedGivesTheSameTraceInAnotherProcess() throws IOException {
        int seeds = Soak.size(2, 6);
        assertThat(TraceHashes.ofAnotherProcess(seeds)).hasSize(seeds).isEqualTo(TraceHashes.hashes(seeds));
    }

    @Test
    void theNumberOfNodesCanBeGiven() {
        assertThat(Run.of(1, RunOptions.defaults().withNodes(9)).shape()).startsWith("9 nodes");
    }
}
