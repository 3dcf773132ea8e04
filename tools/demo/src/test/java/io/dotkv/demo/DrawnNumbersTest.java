package io.dotkv.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.proto.demo.v1.CounterStatus;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DrawnNumbersTest {
    private static final long MILLI = 1_000_000;

    private final DrawnNumbers numbers = new DrawnNumbers();

    @Test
    void onlyARepeatedNumberCountsAsGivenTwice() {
        LongStream.of(2, 1, 5, 3, 4, Long.MAX_VALUE).forEach(number -> numbers.got(number, 0));
        assertThat(numbers.status(0).getGivenTwice()).isZero();
        LongStream.of(1, 5, 6).forEach(number -> numbers.got(number, 0));
        numbers.gotNone();
        assertThat(numbers.status(0))
                .extracting(CounterStatus::getDrawn, CounterStatus::getGivenTwice, CounterStatus::getUnanswered)
                .containsExactly(9L, 2L, 1L);
    }

    @Test
    void aPauseCountsFromTheFirstNumberAndWhileItLasts() {
        numbers.got(1, 5_000 * MILLI);
        numbers.got(2, 5_700 * MILLI);
        assertThat(numbers.status(5_800 * MILLI).getLongestPauseMillis()).isEqualTo(700);
        assertThat(numbers.status(6_600 * MILLI).getLongestPauseMillis()).isEqualTo(900);
    }

    @Test
    void theFiguresStayAfterAStop() {
        numbers.got(1, 0);
        numbers.stop(30 * MILLI);
        numbers.gotNone();
        assertThat(numbers.status(900 * MILLI))
                .isEqualTo(CounterStatus.newBuilder()
                        .setDrawn(1)
                        .setLongestPauseMillis(30)
                        .build());
    }
}
