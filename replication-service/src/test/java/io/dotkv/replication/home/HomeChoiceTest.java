package io.dotkv.replication.home;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HomeChoiceTest {

    private final HomeChoice choice = new HomeChoice(0);
    private long nowNanos;

    @Test
    void aNodeAsksWhenItHasHadTwiceTheLoadOfAnyOtherInTwoWindowsInARow() {
        assertThat(windows(3, 199, 100)).containsOnly(false);
        assertThat(windows(1, 200, 100)).containsExactly(false);
        assertThat(windows(1, 0, 0)).containsExactly(false);
        assertThat(windows(2, 200, 100)).containsExactly(false, true);
    }

    @Test
    void aFewCommandsDoNotMoveTheHome() {
        assertThat(windows(3, HomeChoice.LEAST_LOAD - 1, 0)).containsOnly(false);
    }

    @Test
    void nobodyAsksForAMinuteAfterAMove() {
        choice.moved(nowNanos);

        assertThat(windows(12, 1_000, 0).indexOf(true)).isEqualTo(11);
    }

    private List<Boolean> windows(int count, long own, long other) {
        return Stream.generate(() -> {
                    nowNanos += HomeChoice.WINDOW_NANOS;
                    return choice.windowEnded(own, other, nowNanos);
                })
                .limit(count)
                .toList();
    }
}
