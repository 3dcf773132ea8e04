package io.dotkv.kernel.ports;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SkippedTimeTest {
    private static final long MILLI = 1_000_000;

    private long nowMillis;
    private long offsetMillis = 1_800_000_000_000L;
    private long readingMillis;

    private final Clock clock = new Clock() {
        @Override
        public long monotonicNanos() {
            nowMillis += readingMillis;
            return nowMillis * MILLI;
        }

        @Override
        public long wallMillis() {
            nowMillis += readingMillis;
            return nowMillis + offsetMillis;
        }
    };

    private final SkippedTime skipped = new SkippedTime(clock);

    @Test
    void aWallClockThatIsSetBackHidesNeitherAnEarlierSleepNorALaterOne() {
        assertThat(afterStep(4_000)).isEqualTo(4_001);
        assertThat(afterStep(-60_000)).isEqualTo(4_001);
        assertThat(afterStep(1_000)).isEqualTo(5_002);
    }

    @Test
    void aSleepThatEndsWithinAMillisecondOfWallTimeCountsWhole() {
        // After a sleep of 100.9 ms, the wall clock shows 100 ms more.
        offsetMillis += 100;

        assertThat(skipped.nanosAt(clock.monotonicNanos())).isGreaterThanOrEqualTo(100_900_000);
    }

    @Test
    void shortSleepsAddUp() {
        assertThat(afterStep(6)).isZero();
        assertThat(afterStep(6)).isEqualTo(13);
    }

    @Test
    void aThreadThatIsHeldUpBetweenItsReadingsFindsNoSleep() {
        readingMillis = 500;
        assertThat(afterStep(0)).isZero();

        readingMillis = 0;
        assertThat(afterStep(0)).isZero();
    }

    private long afterStep(long millis) {
        offsetMillis += millis;
        return skipped.nanosAt(clock.monotonicNanos()) / MILLI;
    }
}
