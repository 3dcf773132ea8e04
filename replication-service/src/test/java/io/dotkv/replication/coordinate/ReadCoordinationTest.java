package io.dotkv.replication.coordinate;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.Renewal;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.testkit.Samples;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.coordinate.ReadEffect.Answer;
import io.dotkv.replication.coordinate.ReadEffect.Ask;
import io.dotkv.replication.coordinate.ReadEffect.Fail;
import io.dotkv.replication.coordinate.ReadEffect.Repair;
import io.dotkv.replication.coordinate.ReadEffect.Settle;
import io.dotkv.replication.coordinate.ReadEffect.Suspect;
import io.dotkv.replication.coordinate.ReadEffect.Verify;
import io.dotkv.replication.route.Candidates;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadCoordinationTest {
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");
    private static final long NOW_MILLIS = 1_000_000;
    private static final Key KEY = Key.of("k");
    private static final Dot OLD = new Dot(new Actor(1, 1), 1);
    private static final Dot NEW = new Dot(new Actor(1, 1), 2);
    private static final Row STALE = row(OLD, DotSet.of(OLD));
    private static final Row FRESH = row(NEW, DotSet.upTo(new Actor(1, 1), 2));
    private static final Row ABSENT = new Row(List.of(), FRESH.context());
    private static final Delta REPAIR = new Delta(KEY, FRESH.leaves(), FRESH.context(), List.of(NEW));
    private static final Outcome<Row> REFUSED =
            Outcome.refused(new Refusal(Refusal.Reason.NOT_VOTING, 1, "does not vote"));
    private static final Outcome<Row> LOST = Outcome.unknown("the connection broke");

    @Test
    void asManyAsRequiredAreAskedInOrderOfPreference() {
        assertThat(read(Consistency.QUORUM, 0b111).start()).containsExactly(new Ask(0), new Ask(1));
        assertThat(read(Consistency.QUORUM, 0b110).start()).containsExactly(new Ask(1), new Ask(2));
        assertThat(read(Consistency.ONE, 0b111).start()).containsExactly(new Ask(0));
    }

    @Test
    void equalRowsAreAnsweredWithoutARepair() {
        ReadCoordination read = started(Consistency.QUORUM);
        assertThat(read.answered(0, Outcome.done(FRESH))).isEmpty();
        assertThat(read.answered(1, Outcome.done(FRESH))).containsExactly(new Answer(FRESH, List.of(A, B)));
    }

    @Test
    void aStaleReplicaIsRepairedBehindTheAnswer() {
        ReadCoordination read = started(Consistency.QUORUM);
        read.answered(0, Outcome.done(STALE));
        assertThat(read.answered(1, Outcome.done(FRESH)))
                .containsExactly(new Answer(FRESH, List.of(A, B)), new Repair(0, REPAIR));
    }

    @Test
    void aDeleteThatAReplicaHasMissedIsAnsweredAtOnceAndLeftToThePulls() {
        Row deleted = new Row(List.of(), DotSet.upTo(new Actor(1, 1), 3));
        ReadCoordination read = started(Consistency.QUORUM);
        read.answered(0, Outcome.done(FRESH));
        assertThat(read.answered(1, Outcome.done(deleted)))
                .containsExactly(new Answer(new Row(List.of(), deleted.context()), List.of(A, B)), new Suspect());
    }

    /** Replica b has lost the row that a has. */
    private static ReadCoordination doubting(Consistency level) {
        ReadCoordination read = started(level);
        if (level == Consistency.ALL) {
            read.answered(2, Outcome.done(FRESH));
        }
        read.answered(0, Outcome.done(FRESH));
        assertThat(read.answered(1, Outcome.done(ABSENT))).containsExactly(new Verify(0));
        return read;
    }

    @Test
    void anAbsenceThatNoEventExplainsCountsAsARefusal() {
        ReadCoordination read = doubting(Consistency.QUORUM);
        assertThat(read.verified(FRESH.context(), Outcome.done(FRESH))).containsExactly(new Ask(2), new Suspect());
        assertThat(read.answered(2, Outcome.done(FRESH))).containsExactly(new Answer(FRESH, List.of(A, C)));

        Fail fail = (Fail) doubting(Consistency.ALL)
                .verified(FRESH.context(), Outcome.done(FRESH))
                .getFirst();
        assertThat(fail.failure().message()).contains("b: it lacks a value that no write has replaced");
    }

    @Test
    void anAbsenceStandsUnlessTheHolderHasAppliedEverythingAndStillHasTheValue() {
        Answer absent = new Answer(ABSENT, List.of(A, B));
        assertThat(doubting(Consistency.QUORUM).verified(DotSet.of(NEW), Outcome.done(FRESH)))
                .as("its row covers an event that never came")
                .startsWith(absent);
        assertThat(doubting(Consistency.QUORUM).verified(FRESH.context(), Outcome.done(ABSENT)))
                .as("the event has come meanwhile")
                .startsWith(absent);
        assertThat(doubting(Consistency.QUORUM).verified(DotSet.EMPTY, LOST)).startsWith(absent);
    }

    @Test
    void anExpiryExplainsAnAbsence() {
        Row expired = new Row(List.of(FRESH.leaves().getFirst().expiring(NOW_MILLIS, null)), FRESH.context());
        ReadCoordination read = started(Consistency.QUORUM);
        read.answered(0, Outcome.done(expired));
        assertThat(read.answered(1, Outcome.done(ABSENT))).startsWith(new Answer(ABSENT, List.of(A, B)));
    }

    @Test
    void aMonotonicReadDoubtsAnAbsenceAlsoBesideEventsThatMayBeOfOtherKeys() {
        DotSet more = DotSet.upTo(NEW.actor(), 3);
        ReadCoordination read = started(Consistency.QUORUM, DotSet.EMPTY, true);
        read.answered(0, Outcome.done(FRESH));
        assertThat(read.answered(1, Outcome.done(new Row(List.of(), more)))).containsExactly(new Verify(0));
        assertThat(read.verified(more, Outcome.done(FRESH))).containsExactly(new Ask(2), new Suspect());
    }

    @ParameterizedTest
    @CsvSource({"100, true", "99, false", "0, false", "-99, false", "-100, true"})
    void aWriteThatMayStillBeOnItsWayIsNotRepaired(long ageMillis, boolean isRepaired) {
        Leaf leaf = leaf(NEW, ageMillis);
        Row written = new Row(List.of(leaf), FRESH.context());
        Row deleted = new Row(List.of(), DotSet.upTo(NEW.actor(), 3));
        Renewal renewal = new Renewal(new Dot(NEW.actor(), 3), leaf.time());
        Row renewed = new Row(List.of(FRESH.leaves().getFirst().expiring(2 * NOW_MILLIS, renewal)), deleted.context());

        assertThat(repairs(STALE, written)).as("a put").isEqualTo(isRepaired);
        assertThat(repairs(written, deleted)).as("the delete of that put").isEqualTo(isRepaired);
        assertThat(repairs(FRESH, renewed)).as("a renewal").isEqualTo(isRepaired);
        assertThat(repairs(STALE, renewed)).as("an old put, renewed").isTrue();
    }

    @Test
    void anOldWriteIsRepairedAlsoBesideAYoungOne() {
        Row both = new Row(List.of(leaf(OLD, 5000), leaf(NEW, 0)), FRESH.context());

        assertThat(repairs(Row.EMPTY, both)).isTrue();
    }

    @Test
    void aMonotonicReadWaitsForAMajorityHoweverYoungTheWrite() {
        ReadCoordination read = started(Consistency.QUORUM, DotSet.EMPTY, true);
        read.answered(0, Outcome.done(STALE));

        assertThat(read.answered(1, Outcome.done(new Row(List.of(leaf(NEW, 0)), FRESH.context()))))
                .singleElement()
                .isInstanceOf(Settle.class);
    }

    @Test
    void theAnswerIsTheJoinAlsoOfRowsWithTheSameDots() {
        Seeds.run(300, random -> {
            Row one = Samples.row(random);
            List<Leaf> leaves = one.leaves().stream()
                    .map(leaf -> random.nextInt(4) == 0 ? leaf.expiring(random.nextInt(3), leaf.renewal()) : leaf)
                    .toList();
            Row other = new Row(leaves, Samples.dotSet(random)).fill(DotSet.EMPTY);
            ReadCoordination read = started(Consistency.QUORUM);
            read.answered(0, Outcome.done(one));

            assertThat(read.answered(1, Outcome.done(other)))
                    .containsExactly(new Answer(one.join(other), List.of(A, B)));
        });
    }

    private static boolean repairs(Row behind, Row ahead) {
        ReadCoordination read = started(Consistency.QUORUM);
        read.answered(0, Outcome.done(behind));
        return read.answered(1, Outcome.done(ahead)).stream()
                .anyMatch(effect -> effect instanceof Repair || effect instanceof Suspect);
    }

    private static Leaf leaf(Dot dot, long ageMillis) {
        return new Leaf(dot, Bytes.EMPTY, HybridTime.ofMillis(NOW_MILLIS - ageMillis), Bytes.utf8("v"));
    }

    @Test
    void oneThatRefusesOrFailsIsReplacedAtOnce() {
        ReadCoordination read = started(Consistency.QUORUM);
        assertThat(read.answered(0, REFUSED)).containsExactly(new Ask(2));
        assertThat(read.answered(1, Outcome.done(FRESH))).isEmpty();
        assertThat(read.answered(2, Outcome.done(FRESH))).containsExactly(new Answer(FRESH, List.of(B, C)));
    }

    @Test
    void whenTheyAreSlowOneMoreIsAskedAndALateAnswerIsRepairedIfStale() {
        ReadCoordination read = started(Consistency.QUORUM);
        read.answered(0, Outcome.done(FRESH));
        assertThat(read.slow()).containsExactly(new Ask(2));
        assertThat(read.slow()).isEmpty();
        assertThat(read.answered(2, Outcome.done(FRESH))).containsExactly(new Answer(FRESH, List.of(A, C)));
        assertThat(read.answered(1, Outcome.done(STALE))).singleElement().isInstanceOf(Repair.class);
        assertThat(read.slow()).isEmpty();
    }

    @Test
    void aFreshRowThatComesLateRepairsNobodyElse() {
        ReadCoordination read = started(Consistency.ONE);
        read.slow();
        assertThat(read.answered(1, Outcome.done(STALE))).containsExactly(new Answer(STALE, List.of(B)));
        assertThat(read.answered(0, Outcome.done(FRESH))).isEmpty();
    }

    @Test
    void itFailsWhenTooFewCanStillAnswer() {
        ReadCoordination read = started(Consistency.QUORUM);
        read.answered(0, REFUSED);
        List<ReadEffect> effects = read.answered(1, LOST);
        assertThat(effects).singleElement().isInstanceOf(Fail.class);
        Failure failure = ((Fail) effects.getFirst()).failure();
        assertThat(failure.reason()).isEqualTo(Failure.Reason.TOO_FEW_REPLICAS);
        assertThat(failure.message())
                .isEqualTo("The get of key \"k\" failed: QUORUM needs 2 of the replicas a, b, c, and none answered"
                        + " (b: the connection broke). Reading again is safe.");
        assertThat(read.answered(2, Outcome.done(FRESH))).isEmpty();
    }

    @Test
    void aReadThatLacksOnlyRoomFailsAsOverloaded() {
        ReadCoordination read = started(Consistency.QUORUM);
        read.answered(0, Outcome.refused(new Refusal(Refusal.Reason.OVERLOADED, 0, "its queue is full")));
        Fail fail = (Fail) read.answered(1, LOST).getFirst();
        assertThat(fail.failure().reason()).isEqualTo(Failure.Reason.OVERLOADED);
    }

    @Test
    void nobodyIsAskedWhenTooFewAreReachable() {
        assertThat(read(Consistency.ALL, 0b011).start()).singleElement().isInstanceOf(Fail.class);
    }

    @Test
    void atTheDeadlineItFailsOnce() {
        ReadCoordination read = started(Consistency.QUORUM);
        assertThat(read.expired()).singleElement().isInstanceOf(Fail.class);
        assertThat(read.expired()).isEmpty();
        assertThat(read.answered(0, LOST)).isEmpty();
    }

    private static ReadCoordination started(Consistency level) {
        return started(level, DotSet.EMPTY, false);
    }

    private static ReadCoordination started(Consistency level, DotSet session, boolean monotonic) {
        ReadCoordination read = read(level, 0b111, session, monotonic);
        read.start();
        return read;
    }

    private static ReadCoordination read(Consistency level, long reachable) {
        return read(level, reachable, DotSet.EMPTY, false);
    }

    private static ReadCoordination read(Consistency level, long reachable, DotSet session, boolean monotonic) {
        return new ReadCoordination(
                new Operation.Read(KEY, level, Optional.empty(), monotonic, 1000),
                new Candidates(List.of(A, B, C), reachable, level),
                session,
                NOW_MILLIS);
    }

    @Test
    void aReadWithASessionAsksOnUntilTheRowsCoverIt() {
        ReadCoordination read = started(Consistency.ONE, DotSet.of(NEW), false);
        assertThat(read.answered(0, Outcome.done(STALE))).containsExactly(new Ask(1));
        assertThat(read.answered(1, Outcome.done(FRESH)).getFirst()).isEqualTo(new Answer(FRESH, List.of(A, B)));
    }

    @Test
    void whenNobodyHasWhatTheSessionCoversAllAreAskedAgainUntilTheDeadline() {
        ReadCoordination read = started(Consistency.ONE, DotSet.of(NEW), false);
        assertThat(read.answered(0, Outcome.done(STALE))).containsExactly(new Ask(1));
        assertThat(read.answered(1, REFUSED)).isEmpty();
        assertThat(read.slow()).containsExactly(new Ask(2));
        assertThat(read.slow()).as("one has not answered").isEmpty();
        assertThat(read.answered(2, Outcome.done(STALE))).isEmpty();
        assertThat(read.slow()).containsExactly(new Ask(0), new Ask(1), new Ask(2));
        Fail fail = (Fail) read.expired().getFirst();
        assertThat(fail.failure().reason()).isEqualTo(Failure.Reason.DEADLINE);
        assertThat(fail.failure().message()).contains("lack writes that the context covers");
        ReadCoordination luckier = started(Consistency.ONE, DotSet.of(NEW), false);
        luckier.answered(0, Outcome.done(STALE));
        luckier.answered(1, Outcome.done(STALE));
        luckier.answered(2, Outcome.done(STALE));
        luckier.slow();
        assertThat(luckier.answered(0, Outcome.done(FRESH)).getFirst()).isInstanceOf(Answer.class);
    }

    @Test
    void aMonotonicReadOfEqualRowsIsAnsweredAtOnce() {
        ReadCoordination read = started(Consistency.QUORUM, DotSet.EMPTY, true);
        assertThat(read.answered(0, Outcome.done(FRESH))).isEmpty();
        assertThat(read.answered(1, Outcome.done(FRESH))).containsExactly(new Answer(FRESH, List.of(A, B)));
    }

    @Test
    void aMonotonicReadIsAnsweredWhenAMajorityHasWhatItAnswers() {
        ReadCoordination read = started(Consistency.QUORUM, DotSet.EMPTY, true);
        read.answered(0, Outcome.done(STALE));
        assertThat(read.answered(1, Outcome.done(FRESH))).containsExactly(new Settle(0, REPAIR));
        assertThat(read.settled(0, Outcome.done(new Confirmation(1, 0))))
                .containsExactly(new Answer(FRESH, List.of(A, B)));
    }

    @Test
    void aReplicaWithTheSameValuesThatHasNotHeardOfWhatTheyReplacedIsSentItToo() {
        Row unaware = new Row(FRESH.leaves(), DotSet.of(NEW));
        ReadCoordination read = started(Consistency.QUORUM, DotSet.EMPTY, true);
        read.answered(0, Outcome.done(unaware));
        assertThat(read.answered(1, Outcome.done(FRESH))).singleElement().isInstanceOf(Settle.class);
    }

    @Test
    void whenAReplicaDoesNotTakeItAnotherIsSentItAndWhenNoneIsLeftTheReadFails() {
        ReadCoordination read = started(Consistency.QUORUM, DotSet.EMPTY, true);
        read.answered(0, Outcome.done(STALE));
        read.answered(1, Outcome.done(FRESH));
        assertThat(read.settled(0, Outcome.unknown("the connection broke"))).containsExactly(new Settle(2, REPAIR));
        Fail fail =
                (Fail) read.settled(2, Outcome.unknown("the connection broke")).getFirst();
        assertThat(fail.failure().reason()).isEqualTo(Failure.Reason.TOO_FEW_REPLICAS);
        assertThat(read.expired()).isEmpty();
    }

    private static Row row(Dot dot, DotSet context) {
        return new Row(
                List.of(new Leaf(dot, Bytes.EMPTY, HybridTime.ofMillis(dot.counter()), Bytes.utf8("v"))), context);
    }
}
