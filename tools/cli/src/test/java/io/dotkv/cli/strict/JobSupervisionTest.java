package io.dotkv.cli.strict;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cli.api.process.Signal;
import io.dotkv.cli.strict.JobSupervision.Periods;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class JobSupervisionTest {
    private static final Duration TTL = ofSeconds(10);
    private static final OptionalInt RUNNING = OptionalInt.empty();

    private final JobSupervision job = new JobSupervision(Periods.of(TTL, Optional.empty()));

    @Test
    void aJobThatWasAskedToStopHasItsGraceAndASecondSignalDoesNotExtendIt() {
        job.askedToStop(Signal.TERM, ofSeconds(5));
        job.askedToStop(Signal.TERM, ofSeconds(20));
        assertThat(job.next(ofSeconds(34), TTL, RUNNING)).isEmpty();
        assertThat(job.next(ofSeconds(35), TTL, RUNNING)).containsExactly(Signal.KILL);
        assertThat(job.isLost()).isFalse();
    }

    @Test
    void aJobIsKilledBeforeItsLeaseEndsWhateverItsGraceAndAlsoWhileItCleansUp() {
        for (long ttl : List.of(2, 10, 600)) {
            for (long grace : List.of(1, 5, 3_600)) {
                for (boolean asked : List.of(false, true)) {
                    JobSupervision cutOff =
                            new JobSupervision(Periods.of(ofSeconds(ttl), Optional.of(ofSeconds(grace))));
                    if (asked) {
                        cutOff.askedToStop(Signal.TERM, Duration.ZERO);
                    }
                    for (Duration now = Duration.ZERO; now.toSeconds() < ttl; now = now.plusMillis(50)) {
                        var _ = cutOff.next(now, ofSeconds(ttl).minus(now), RUNNING);
                    }
                    assertThat(cutOff.isKilled()).isTrue();
                }
            }
        }
    }

    @Test
    void aLeaseThatIsRenewedTooLateDoesNotCallOffTheStop() {
        assertThat(job.next(ofSeconds(7), ofSeconds(3), RUNNING)).isEmpty();
        assertThat(job.next(ofSeconds(8), ofSeconds(2), RUNNING)).containsExactly(Signal.TERM, Signal.CONT);
        assertThat(job.next(ofSeconds(9), TTL, RUNNING)).containsExactly(Signal.KILL);
        assertThat(job.isLost()).isTrue();
    }

    @Test
    void theWorkersOfACommandThatASignalHasEndedAreStopped() {
        assertThat(job.next(ofSeconds(1), TTL, OptionalInt.of(138))).containsExactly(Signal.TERM, Signal.CONT);
        assertThat(job.next(ofSeconds(30), TTL, OptionalInt.of(138))).isEmpty();
        assertThat(job.next(ofSeconds(31), TTL, OptionalInt.of(138))).containsExactly(Signal.KILL);
    }

    @Test
    void workersThatIgnoreAnInterruptAreTerminatedWhenTheCommandHasEnded() {
        job.askedToStop(Signal.INT, ofSeconds(1));
        assertThat(job.next(ofSeconds(2), TTL, RUNNING)).isEmpty();
        assertThat(job.next(ofSeconds(3), TTL, OptionalInt.of(1))).containsExactly(Signal.TERM, Signal.CONT);
    }

    @Test
    void aCommandThatEndsByItselfIsNotStopped() {
        assertThat(job.next(ofSeconds(1), TTL, OptionalInt.of(255))).isEmpty();
        assertThat(job.isStopping()).isFalse();
    }
}
