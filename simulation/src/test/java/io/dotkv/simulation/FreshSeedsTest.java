package io.dotkv.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.simulation.machine.SimulatedEngine;
import io.dotkv.simulation.system.WatchedRun;
import java.time.Duration;
import java.util.Locale;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Searches for a failing seed on all processors, for {@code dotkv.simulation.seconds}. Each seed also draws its
 * workload, its engine, its rules, and whether it has regions and loses data. The search goes on after a failure.
 */
@Tag("simulation")
@Tag("soak")
@EnabledIfSystemProperty(named = "dotkv.simulation.seconds", matches = "\\d+")
class FreshSeedsTest {
    @Test
    void everythingHoldsInFreshRuns() {
        long end = System.nanoTime()
                + Duration.ofSeconds(Long.getLong("dotkv.simulation.seconds")).toNanos();
        long first = new SplittableRandom().nextLong(1L << 40);
        AtomicLong next = new AtomicLong(first);
        Queue<String> failures = new ConcurrentLinkedQueue<>();
        ExcuseTally excuses = new ExcuseTally();

        IntStream.range(0, Runtime.getRuntime().availableProcessors())
                .parallel()
                .forEach(_ -> {
                    do {
                        excuses.add(run(next.getAndIncrement(), failures));
                    } while (System.nanoTime() < end);
                });

        System.out.printf(
                "%d seeds from %d on have run, and %d have failed; %s%n",
                next.get() - first, first, failures.size(), excuses);
        assertThat(failures).isEmpty();
    }

    private static RunResult run(long seed, Queue<String> failures) {
        RunOptions options = optionsOf(seed);
        RunResult result = WatchedRun.of(seed, options);
        if (!result.violations().isEmpty()) {
            String replay = "dotkv sim --seed " + seed + " --rules --workload " + options.workload() + " --engine "
                    + options.engine() + (options.regions() ? " --regions" : "")
                    + (options.dataLoss() ? " --data-loss" : "");
            failures.add(
                    replay.toLowerCase(Locale.ROOT) + ": " + result.violations().getFirst());
        }
        return result;
    }

    private static RunOptions optionsOf(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        RunOptions options = RunOptions.defaults()
                .withRules()
                .with(oneOf(RunOptions.Workload.values(), random))
                .with(oneOf(SimulatedEngine.values(), random));
        options = random.nextInt(3) == 0 ? options.withRegions() : options;
        return random.nextBoolean() ? options.withDataLoss() : options;
    }

    private static <T> T oneOf(T[] choices, SplittableRandom random) {
        return choices[random.nextInt(choices.length)];
    }
}
