package io.dotkv.server.pause;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ProcessPausesTest {
    private final ProcessPauses pauses = new ProcessPauses(0);

    @Test
    void aProcessThatRunsIsNotAbsent() {
        for (long millis = 0; millis < 10_000; millis += 100) {
            pauses.beat(nanos(millis));
            assertThat(pauses.look(nanos(millis + 50))).isZero();
        }
    }

    @Test
    void trafficShowsThatTheProcessRunsWhileTheHeartbeatIsLate() {
        for (long millis = 0; millis <= 1_000; millis += 50) {
            assertThat(pauses.look(nanos(millis))).isZero();
        }
        assertThat(pauses.beat(nanos(1_290))).isZero();
        assertThat(pauses.look(nanos(1_591))).isEqualTo(1);
    }

    @Test
    void aPauseIsFoundByWhoeverComesFirstAndOnce() {
        pauses.beat(nanos(100));
        assertThat(pauses.look(nanos(5_100))).isEqualTo(1);
        pauses.beat(nanos(5_101));
        assertThat(pauses.look(nanos(5_102))).isEqualTo(1);
        assertThat(pauses.ageNanos(nanos(5_103))).isEqualTo(nanos(5_003));

        pauses.beat(nanos(9_000));
        assertThat(pauses.look(nanos(9_001))).isEqualTo(2);
    }

    @Test
    void aConnectionThatIsAcceptedSoonAfterwardsMayHaveBegunBefore() {
        assertThat(pauses.forgottenBy(nanos(100))).isZero();
        pauses.look(nanos(5_000));
        assertThat(pauses.forgottenBy(nanos(5_010))).isZero();
        for (long millis = 5_100; millis <= 11_000; millis += 100) {
            pauses.beat(nanos(millis));
        }
        assertThat(pauses.forgottenBy(nanos(11_000))).isEqualTo(1);
    }

    @Test
    void aShortPauseDoesNotMakeLaterMessagesOld() {
        pauses.beat(nanos(400));
        assertThat(pauses.ageNanos(nanos(5_000))).isEqualTo(nanos(800));
    }

    @Test
    void aShortPauseRightAfterALongOneDoesNotMakeItsBacklogYoung() {
        pauses.beat(nanos(10_000));
        pauses.beat(nanos(10_400));
        assertThat(pauses.ageNanos(nanos(10_400))).isEqualTo(nanos(10_000));
    }

    private static long nanos(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
