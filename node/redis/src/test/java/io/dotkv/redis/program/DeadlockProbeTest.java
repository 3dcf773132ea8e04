package io.dotkv.redis.program;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DeadlockProbeTest {

    @Test
    void ofACycleExactlyOneGivesWayAndNobodyWhoOnlyWaitsForIt() {
        for (int length = 2; length < 12; length++) {
            int cycle = length;
            List<DeadlockProbe> waits = writers(cycle + 3);

            assertThat(givingWay(waits, waiter -> (waiter + 1) % cycle))
                    .singleElement()
                    .matches(waiter -> waiter < cycle);
        }
    }

    @Test
    void oneThatHasNotWrittenGivesWayBeforeThoseThatHave() {
        List<DeadlockProbe> waits = writers(5);
        waits.set(3, new DeadlockProbe(0, false));

        assertThat(givingWay(waits, waiter -> (waiter + 1) % 5)).containsExactly(3);
    }

    @Test
    void nobodyGivesWayInAChainBehindASlowProgram() {
        assertThat(givingWay(writers(40), waiter -> waiter - 1)).isEmpty();
    }

    private static List<DeadlockProbe> writers(int count) {
        RandomSource random = new SeededRandom(count);
        return Stream.generate(() -> new DeadlockProbe(random.nextLong(), true))
                .limit(count)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** @param blocker whom each waits for; negative for a program that does not wait */
    private static Set<Integer> givingWay(List<DeadlockProbe> waits, IntUnaryOperator blocker) {
        Set<Integer> found = new TreeSet<>();
        for (int turn = 0; turn < 2 * waits.size() * waits.size(); turn++) {
            int waiter = turn % waits.size();
            int other = blocker.applyAsInt(waiter);
            if (waits.get(waiter)
                    .mustGiveWay(
                            other < 0 ? List.of() : List.of(waits.get(other).note()))) {
                found.add(waiter);
            }
        }
        return found;
    }
}
