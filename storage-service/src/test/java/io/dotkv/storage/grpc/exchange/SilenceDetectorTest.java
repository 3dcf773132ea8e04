package io.dotkv.storage.grpc.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.storage.grpc.exchange.SilenceDetector.Verdict;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SilenceDetectorTest {
    private static final long LOOK = TimeUnit.MILLISECONDS.toNanos(50);

    private final SilenceDetector silence = new SilenceDetector(0);
    private long now;

    @Test
    void aPeerThatIsHeardIsAlive() {
        silence.heard(true, now);
        assertThat(lookFor(10_000, true)).isEqualTo(Verdict.ALIVE);
    }

    @Test
    void aPeerThatFallsSilentIsDoubtedFirstAndThenLost() {
        silence.heard(true, now);
        assertThat(lookFor(550, false)).isEqualTo(Verdict.ALIVE);
        assertThat(lookFor(100, false)).isEqualTo(Verdict.DOUBTFUL);
        assertThat(lookFor(600, false)).isEqualTo(Verdict.DOUBTFUL);
        assertThat(lookFor(100, false)).isEqualTo(Verdict.SILENT);
        assertThat(lookFor(4_000, false)).isEqualTo(Verdict.LOST);
        assertThat(silence.heard(false, now)).isTrue();
        assertThat(silence.verdict()).isEqualTo(Verdict.ALIVE);
        assertThat(silence.look(now, 0)).isEqualTo(Verdict.ALIVE);
        assertThat(silence.heard(false, now)).isFalse();
    }

    @Test
    void anIdleStreamIsProbedRarelyAndJudgedAsUsualOnceACallWaits() {
        int probes = 0;
        for (; now < TimeUnit.SECONDS.toNanos(55); now += LOOK) {
            assertThat(silence.look(now, TimeUnit.SECONDS.toNanos(20))).isEqualTo(Verdict.ALIVE);
            if (silence.nextProbe() != 0) {
                probes++;
                silence.heard(true, now + 1);
            }
        }
        assertThat(probes).isEqualTo(3);
        assertThat(lookFor(450, false)).isEqualTo(Verdict.ALIVE);
        assertThat(lookFor(200, false)).isEqualTo(Verdict.DOUBTFUL);
    }

    @Test
    void aPeerThatKnowsNoProbesIsNotJudged() {
        assertThat(lookFor(60_000, false)).isEqualTo(Verdict.ALIVE);
    }

    @Test
    void whatThisProcessMissedItselfIsNoSilence() {
        silence.heard(true, now);
        now = TimeUnit.SECONDS.toNanos(60);
        assertThat(silence.look(now, 0)).isEqualTo(Verdict.ALIVE);
        assertThat(lookFor(500, false)).isEqualTo(Verdict.ALIVE);
        assertThat(lookFor(200, false)).isEqualTo(Verdict.DOUBTFUL);
    }

    @Test
    void aProbeIsDueFiveTimesASecondAndSentOnce() {
        Set<Long> probes = new TreeSet<>();
        for (int look = 0; look < 20; look++) {
            now += LOOK;
            silence.look(now, 0);
            probes.add(silence.nextProbe());
            assertThat(silence.nextProbe()).isZero();
        }
        assertThat(probes).containsExactly(0L, 1L, 2L, 3L, 4L, 5L);
    }

    @Test
    void aStreamThatRestsIsLookedAtOnlyForItsProbesAndJudgedInTheUsualTime() {
        silence.heard(true, 1);
        restFor(1_000, true);
        assertThat(restFor(2_000, true)).isEqualTo(10);
        assertThat(silence.isProbeDue()).isFalse();

        restFor(550, false);
        assertThat(silence.verdict()).isEqualTo(Verdict.ALIVE);
        restFor(100, false);
        assertThat(silence.verdict()).isEqualTo(Verdict.DOUBTFUL);
        restFor(600, false);
        assertThat(silence.verdict()).isEqualTo(Verdict.DOUBTFUL);
        restFor(100, false);
        assertThat(silence.verdict()).isEqualTo(Verdict.SILENT);
    }

    @Test
    void aPauseOfThisProcessDuringARestIsNoSilence() {
        silence.heard(true, 1);
        restFor(1_000, true);
        assertThat(silence.tryRest()).isTrue();
        now += SilenceDetector.PROBE_NANOS;
        silence.look(now, 0);
        assertThat(silence.tryRest()).isTrue();

        assertThat(silence.look(now + TimeUnit.MILLISECONDS.toNanos(410), 0)).isEqualTo(Verdict.ALIVE);
    }

    /** Looks as a stream does on which no call waits. Returns how often. */
    private int restFor(long millis, boolean echoes) {
        int looks = 0;
        for (long until = now + TimeUnit.MILLISECONDS.toNanos(millis); now < until; looks++) {
            now += silence.tryRest() ? SilenceDetector.PROBE_NANOS : LOOK;
            silence.look(now, 0);
            if (silence.nextProbe() != 0 && echoes) {
                silence.heard(true, now + 1);
            }
        }
        return looks;
    }

    private Verdict lookFor(long millis, boolean isHeard) {
        long until = now + TimeUnit.MILLISECONDS.toNanos(millis);
        while (now < until) {
            now += LOOK;
            if (isHeard) {
                silence.heard(false, now);
            }
            silence.look(now, 0);
        }
        return silence.verdict();
    }
}
