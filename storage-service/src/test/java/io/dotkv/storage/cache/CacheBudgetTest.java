package io.dotkv.storage.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.storage.api.CacheRule;
import io.dotkv.storage.api.CacheSize;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CacheBudgetTest {
    private static final long LIMIT = 100 << 20;
    private static final long WRITE = 10_000;

    @ParameterizedTest
    @ValueSource(longs = {0, 10 * LIMIT})
    void writersThatTakeAllTheyMayGoOnInEachRoundAndTheSizeSettles(long first) {
        CacheBudget budget = new CacheBudget(new CacheRoom(LIMIT, 1, 1, List.of()));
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
    void aMeasurementThatAWriteHasStartedIsRepeatedOnce() {
        long later = 2_000_000_000L;
        CacheBudget budget = new CacheBudget(new CacheRoom(LIMIT, 1, 1, List.of()));
        budget.measured(0, 0, 0);
        budget.wrote(2 * LIMIT);
        assertThat(budget.begins(0, 0)).isTrue();
        budget.measured(0, 0, 0);

        assertThat(budget.begins(0, later)).isTrue();
        budget.measured(0, 0, later);
        assertThat(budget.begins(0, 2 * later)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "0,0,0,0,90",
        "0,10,20,0,60",
        "0,80,80,0,30",
        "0,10,80,0,40",
        "60,80,80,0,10",
        "0,80,80,60,70",
        "60,5,5,40,30"
    })
    void aStorageMayHoldWhatTheOthersDoNotNeedAndAtLeastItsShareOfWhatIsNotPinned(
            long pinnedAtB, long evictableAtB, long evictableAtC, long ownPinned, long allowed) {
        CacheRule rule = new CacheRule(0, CacheRule.Ranking.LRU, true, 90);
        CacheRoom room = new CacheRoom(
                90,
                2,
                6,
                List.of(new CacheSize(rule, 2, pinnedAtB, evictableAtB), new CacheSize(rule, 2, 0, evictableAtC)));

        assertThat(room.allowedBytes(ownPinned)).isEqualTo(allowed);
        assertThat(room.isExhausted(ownPinned)).isEqualTo(pinnedAtB + ownPinned > 90);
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
