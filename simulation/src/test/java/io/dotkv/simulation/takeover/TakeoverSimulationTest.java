package io.dotkv.simulation.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.testkit.PlantedSeeds;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.kernel.testkit.Soak;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Commands are linearizable through all faults at once, and each takes effect wholly and once, or never. 100,000 runs
 * are {@code -Ddotkv.seeds=500}. With {@code -Ddotkv.trace=true}, a run prints its calls and faults.
 */
@Tag("simulation")
class TakeoverSimulationTest {
    private static final int SEARCHED_SEEDS = 200_000;

    private long answered;
    private long fromReceipts;
    private long moved;

    @Test
    void commandsTakeEffectOnceAndInOrder() {
        int runs = Soak.size(200, 20_000);
        Seeds.run(runs, random -> {
            TakeoverWorld world = new TakeoverWorld(random, BrokenRule.NONE);
            world.run();
            answered += world.commands.stream()
                    .filter(command -> command.isAnswered)
                    .count();
            fromReceipts += world.commands.stream()
                    .filter(command -> command.isFromReceipt)
                    .count();
            moved += world.register.moved();
        });
        if (Long.getLong("dotkv.seed") == null) {
            assertThat(answered).as("commands answered").isGreaterThan(10L * runs);
            assertThat(fromReceipts).as("answers from receipts").isGreaterThan(runs / 40);
            assertThat(moved).as("moves ended").isGreaterThan(runs / 2);
        }
    }

    @Test
    void theSameSeedGivesTheSameRun() {
        Seeds.run(Soak.size(5, 100), random -> {
            long seed = random.nextLong();
            assertThat(summaryOf(seed)).isEqualTo(summaryOf(seed));
        });
    }

    private static List<Object> summaryOf(long seed) {
        TakeoverWorld world = new TakeoverWorld(new SeededRandom(seed), BrokenRule.NONE);
        world.run();
        return List.of(world.time.tasksRun(), world.nowNanos(), world.ledger.acknowledged());
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    @Tag("planted")
    void aBrokenRuleIsFound(BrokenRule rule) {
        PlantedSeeds.of(TakeoverSimulationTest.class).assertFound(rule.name(), SEARCHED_SEEDS, seed -> {
            TakeoverWorld world = new TakeoverWorld(new SeededRandom(seed), rule);
            try {
                if (rule.mayShowIn(world)) {
                    world.run();
                }
                return false;
            } catch (AssertionError found) {
                assertThatCode(() -> summaryOf(seed))
                        .as("seed %d with all rules", seed)
                        .doesNotThrowAnyException();
                return true;
            }
        });
    }
}
