package io.dotkv.storage.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CacheBudgetTest {
    private static final long LIMIT = 100 << 20;
    private static final long WRITE = 10_000;

    @ParameterizedTest
    @ValueSource(longs = {0, 10 * LIMIT})
    void writersThatTakeAllTheyMayGoOnInEachRoundAndTheSizeSettles(long first) {
        CacheBudget budget = new CacheBudget(LIMIT);
        long size = first;
        for (int round = 0; round < 20; round++) {
            assertThat(budget.begins(0, round))
                    .as("writers that wait start a round")
                    .isTrue();
            budget.walked(size / 100);
            assertThat(budget.isOutrun()).as("writers go on during the walk").isFalse();
            long excess = budget.measured(size, size, round);
            budget.freed(excess);
            size -= excess;
            assertThat(budget.isOutrun()).isFalse();
            for (; !budget.isOutrun(); size += WRITE) {
                budget.wrote(WRITE);
            }
        }
        assertThat(size).isBetween(LIMIT, LIMIT * 6 / 5);
    }

    @Test
    void theCutoffTakesTheLowestRanksDespiteOutliers() {
        RankHistogram ranks = new RankHistogram();
        ranks.add(Long.MAX_VALUE, 1);
        LongStream.range(0, 20_000).forEach(rank -> ranks.add(rank, 1));
        RankHistogram.Cutoff cutoff = ranks.lowest(1_001);

        assertThat(LongStream.range(0, 20_000).map(at -> 19_999 - at).filter(rank -> cutoff.takes(rank, 1)))
                .hasSize(1_001)
                .allMatch(rank -> rank < 1_020);
    }
}
