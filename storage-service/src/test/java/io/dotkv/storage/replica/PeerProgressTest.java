package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.storage.api.HeldPartition;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.PeerLag;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PeerProgressTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Actor ACTOR = new Actor(1, 1);

    private final PeerProgress peers = progress();

    PeerProgressTest() {
        peers.others(List.of(2));
    }

    private static PeerProgress progress() {
        return new PeerProgress();
    }

    @Test
    void theTimeOfAPeerCountsWhenItsEventsAreHereAlsoIfItIsAlwaysAhead() {
        for (int turn = 1; turn <= 3; turn++) {
            peers.reported(2, clock(10L * turn), turn * SECOND);
            peers.reportedTime(2, 1000L * turn);
        }
        assertThat(peers.passedMillis(9000, clock(9).clock(), _ -> false)).isZero();
        assertThat(peers.passedMillis(9000, clock(29).clock(), _ -> false)).isEqualTo(1000);
    }

    @Test
    void theSlowestClockOfAllPeersTellsWhatTheyHaveReached() {
        peers.others(List.of(2, 3));
        peers.reported(2, clock(1), SECOND);
        peers.reportedTime(2, 50_000);
        assertThat(peers.reachedMillis(2 * SECOND)).isZero();

        peers.reported(3, clock(1), 2 * SECOND);
        peers.reportedTime(3, 90_000);
        assertThat(peers.reachedMillis(4 * SECOND)).isEqualTo(53_000);
    }

    @Test
    void withRegionsATimeMustHavePassedForAMajorityOfEach() {
        inRegions();
        for (int node : List.of(2, 3, 4)) {
            peers.reported(node, clock(1), SECOND);
            peers.reportedTime(node, 1000L * node);
        }
        assertThat(peers.passedMillis(9000, clock(1).clock(), _ -> false)).isZero();
        assertThat(peers.passedMillis(9000, clock(1).clock(), region -> region.contains(4)))
                .isEqualTo(3000);
        peers.reported(5, clock(1), SECOND);
        peers.reportedTime(5, 500);
        assertThat(peers.passedMillis(9000, clock(1).clock(), _ -> false)).isEqualTo(500);
    }

    @Test
    void theSilenceOfOtherRegionsIsThatOfTheFarPeerWhichWasHeardLeastRecently() {
        inRegions();
        peers.sample(clock(1).clock(), 0);
        peers.reported(4, clock(1), 10 * SECOND);
        peers.reported(5, clock(1), 40 * SECOND);
        peers.reported(6, clock(1), 40 * SECOND);
        peers.sample(clock(1).clock(), 100 * SECOND);
        assertThat(peers.farSilenceMillis()).isEqualTo(90_000);
    }

    @Test
    void anEventWhoseNameAPeerLacksIsEverywhereButStaysInTheLog() {
        DotSet all = clock(2).clock();
        peers.reported(
                2,
                new PartitionClock(new PartitionId(0), all, "b/1", true, List.of(), DotSet.of(new Dot(ACTOR, 2)), 0),
                SECOND);
        assertThat(peers.everywhere(all)).isEqualTo(all);
        assertThat(peers.confirmed(all)).isEqualTo(clock(1).clock());
    }

    private void inRegions() {
        peers.others(List.of(2, 3, 4, 5, 6));
        peers.regional(Optional.of(new HeldPartition.Regional(
                new HeldPartition.Donors(List.of(2, 3), 2), List.of(2, 3), List.of(List.of(4, 5, 6)))));
    }

    @Test
    void theTimeOfAPeerWithoutAVoteDoesNotCount() {
        peers.reported(2, new PartitionClock(new PartitionId(0), DotSet.EMPTY, "new/1", false, List.of()), SECOND);
        peers.reportedTime(2, 1000);
        assertThat(peers.passedMillis(9000, clock(9).clock(), _ -> false)).isZero();
    }

    @Test
    void whoHoldsThePartitionNoMoreIsForgotten() {
        peers.reported(2, clock(5), SECOND);
        peers.others(List.of(3));
        peers.reported(2, clock(6), SECOND);
        assertThat(peers.lags(clock(5).clock(), SECOND)).isEmpty();
    }

    @Test
    void aPeerThatHasAllIsBehindInNothing() {
        peers.sample(clock(5).clock(), SECOND);
        peers.reported(2, clock(5), 2 * SECOND);
        PeerLag lag = only(peers.lags(clock(5).clock(), 3 * SECOND));
        assertThat(lag.missingEvents()).isZero();
        assertThat(lag.unconfirmedNanos()).isEmpty();
        assertThat(lag.behindNanos()).isEmpty();
        assertThat(lag.reportedAgoNanos()).isEqualTo(SECOND);
    }

    @Test
    void whatWasWrittenSinceTheLastReportIsUnconfirmedAndNotMissing() {
        peers.sample(clock(5).clock(), SECOND);
        peers.reported(2, clock(5), 2 * SECOND);
        peers.sample(clock(5).clock(), 30 * SECOND);
        PeerLag lag = only(peers.lags(clock(8).clock(), 31 * SECOND));
        assertThat(lag.missingEvents()).isEqualTo(3);
        assertThat(lag.unconfirmedNanos()).hasValue(SECOND);
        assertThat(lag.behindNanos()).isEmpty();
    }

    @Test
    void whatIsStillNotThereTwoSecondsLaterIsMissingSinceTheLastMomentOfWhichItHasAll() {
        for (int second = 1; second <= 10; second++) {
            peers.sample(clock(10L * second).clock(), second * SECOND);
        }
        peers.reported(2, clock(45), 10 * SECOND);
        assertThat(only(peers.lags(clock(100).clock(), 10 * SECOND)).behindNanos())
                .hasValue(6 * SECOND);
        assertThat(only(peers.lags(clock(100).clock(), 60 * SECOND)).behindNanos())
                .hasValue(56 * SECOND);
        peers.reported(2, clock(100), 61 * SECOND);
        assertThat(only(peers.lags(clock(100).clock(), 61 * SECOND)).behindNanos())
                .isEmpty();
    }

    @Test
    void theAgeOfALongAbsenceIsKeptAlthoughSamplesAreForgotten() {
        peers.sample(clock(1).clock(), SECOND);
        peers.sample(clock(2).clock(), 2 * SECOND);
        peers.reported(2, clock(1), 3 * SECOND);
        for (int second = 3; second <= 1000; second++) {
            peers.sample(clock(second).clock(), second * SECOND);
        }
        peers.reported(2, clock(1), 1000 * SECOND);
        assertThat(only(peers.lags(clock(1000).clock(), 1000 * SECOND)).behindNanos())
                .hasValue(999 * SECOND);
        peers.reported(2, clock(500), 1000 * SECOND);
        assertThat(only(peers.lags(clock(1000).clock(), 1000 * SECOND)).behindNanos())
                .as("a part of it has come: never less than the truth")
                .hasValue(998 * SECOND);
    }

    @Test
    void aPeerThatLostWhatItHadLacksItForAsLongAsIsKnown() {
        peers.sample(clock(5).clock(), SECOND);
        peers.sample(clock(5).clock(), 4 * SECOND);
        peers.reported(2, clock(5), 5 * SECOND);
        peers.reported(2, new PartitionClock(new PartitionId(0), DotSet.EMPTY, "new/1", false, List.of()), 6 * SECOND);
        PeerLag lag = only(peers.lags(clock(5).clock(), 7 * SECOND));
        assertThat(lag.missingEvents()).isEqualTo(5);
        assertThat(lag.behindNanos()).hasValue(6 * SECOND);
    }

    /** A model that remembers every write with its time. */
    @Test
    void theAgeIsNeverLessThanTheTrueOneAndAtMostASecondMoreWhenThePeerGetsWritesInOrder() {
        RandomSource random = new SeededRandom(11);
        for (int round = 0; round < 300; round++) {
            PeerProgress clocks = progress();
            clocks.others(List.of(2));
            List<Long> writtenNanos = new ArrayList<>();
            long theirs = 0;
            long told = 0;
            long nextReport = 0;
            for (long tick = 0; tick < 200; tick++) {
                long now = SECOND + tick * SECOND / 10;
                if (tick % 10 == 0) {
                    clocks.sample(clock(writtenNanos.size()).clock(), now);
                }
                for (int writes = random.nextInt(3); writes > 0; writes--) {
                    writtenNanos.add(now);
                }
                theirs = random.nextInt(30) == 0 ? writtenNanos.size() : theirs;
                if (tick >= nextReport) {
                    nextReport = tick + 1 + random.nextInt(100);
                    clocks.reported(2, clock(theirs), now);
                    told = theirs;
                }
                check(clocks, writtenNanos, told, now);
            }
        }
    }

    private static void check(PeerProgress clocks, List<Long> writtenNanos, long theirs, long now) {
        PeerLag lag = only(clocks.lags(clock(writtenNanos.size()).clock(), now));
        if (theirs == writtenNanos.size()) {
            assertThat(lag.unconfirmedNanos()).isEmpty();
        } else {
            long trueAge = now - writtenNanos.get((int) theirs);
            assertThat(lag.unconfirmedNanos().orElseThrow()).isBetween(trueAge, trueAge + SECOND + SECOND / 10);
            assertThat(lag.missingEvents()).isEqualTo(writtenNanos.size() - theirs);
        }
    }

    private static PeerLag only(List<PeerLag> lags) {
        assertThat(lags).hasSize(1);
        return lags.getFirst();
    }

    private static PartitionClock clock(long upTo) {
        return new PartitionClock(new PartitionId(0), DotSet.upTo(ACTOR, upTo), "replica/1", true, List.of());
    }
}
