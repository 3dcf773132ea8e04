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
import io.dotkv.kernel.MultiValueRegister;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.VersionVector;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.coordinate.SpreadEffect.Apply;
import io.dotkv.replication.coordinate.SpreadEffect.Keep;
import io.dotkv.replication.coordinate.SpreadEffect.Unconfirmed;
import io.dotkv.replication.coordinate.WriteEffect.Answer;
import io.dotkv.replication.coordinate.WriteEffect.Mutate;
import io.dotkv.replication.route.Candidates;
import io.dotkv.replication.route.TokenCodec;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Refusal.Reason;
import io.dotkv.storage.api.StampedWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class WriteCoordinationTest {
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");
    private static final Key KEY = Key.of("cart:42");
    private static final PartitionId PARTITION = new PartitionId(0);
    private static final Dot DOT = new Dot(new Actor(1, 1), 5);
    private static final Delta DELTA =
            MultiValueRegister.replaceCovered(KEY, DOT, HybridTime.ofMillis(1), Bytes.utf8("v"), VersionVector.NONE);
    private static final StampedWrite ASSIGNMENT = new StampedWrite(DELTA, 2, false);
    private static final long VERSION = 7;
    private static final Outcome<Confirmation> DONE = fenced(VERSION);
    private static final Outcome<Confirmation> LOST = Outcome.unknown("the connection broke");
    private static final TokenCodec TOKENS =
            new TokenCodec("00000000000000000000000000000000", Bytes.wrap(new byte[32]));

    @Test
    void theFirstReplicaAssignsAndTheOthersApplyBeforeItIsDurable() {
        WholeWrite write = coordination(Consistency.QUORUM, 0b111);
        assertThat(write.start()).containsExactly(new Mutate(0));
        assertThat(write.assigned(ASSIGNMENT)).containsExactly(new Apply(1, DELTA), new Apply(2, DELTA));
    }

    @Test
    void aWriteIsConfirmedAgainWhenAReplicaKnowsOfALaterBoot() {
        WholeWrite write = started(Consistency.QUORUM, 0b111);
        write.assigned(ASSIGNMENT);
        assertThat(write.ended(DONE)).isEmpty();
        SpreadEffect.AskAgain doubted = new SpreadEffect.AskAgain(VERSION + 1);
        assertThat(write.applied(1, fenced(VERSION + 1))).containsExactly(doubted);
        assertThat(write.applied(2, DONE)).isEmpty();

        WholeWrite again = coordination(Consistency.QUORUM, 0b111);
        assertThat(again.round(ASSIGNMENT, next -> next.askAgain(doubted.fence())))
                .containsExactly(new Apply(0, DELTA), new Apply(1, DELTA), new Apply(2, DELTA));
        assertThat(again.applied(1, fenced(VERSION + 1))).isEmpty();
        assertThat(only(again.applied(0, fenced(VERSION + 1)))).isInstanceOf(Result.Done.class);
    }

    @Test
    void aConfirmationUnderAnOlderLayoutIsDoubtedByWhatWasKnownThen() {
        WholeWrite write = started(Consistency.QUORUM, 0b111);
        write.assigned(ASSIGNMENT);
        write.ended(DONE);
        WholeWrite later = new WholeWrite(
                put(), new Candidates(List.of(A, B, C), 0b111, Consistency.QUORUM), PARTITION, TOKENS, VERSION + 2);

        later.round(ASSIGNMENT, next -> next.resume(write.spread().progress()));

        assertThat(later.applied(1, fenced(VERSION + 1))).containsExactly(new SpreadEffect.AskAgain(VERSION + 1));
    }

    @Test
    void aReplicaWithoutABootCostsOneRoundMore() {
        WholeWrite write = started(Consistency.QUORUM, 0b111);
        write.assigned(ASSIGNMENT);
        write.applied(1, fenced(Confirmation.UNKNOWN_FENCE));
        SpreadEffect.AskAgain doubted = new SpreadEffect.AskAgain(VERSION);
        assertThat(write.ended(DONE)).containsExactly(doubted);

        WholeWrite again = coordination(Consistency.QUORUM, 0b111);
        again.round(ASSIGNMENT, next -> next.askAgain(doubted.fence()));
        again.applied(1, fenced(Confirmation.UNKNOWN_FENCE));
        assertThat(only(again.applied(0, DONE))).isInstanceOf(Result.Done.class);
    }

    @Test
    void aWriteAtOneIsNeverConfirmedAgain() {
        WholeWrite write = started(Consistency.ONE, 0b111);
        write.assigned(ASSIGNMENT);

        assertThat(only(write.ended(fenced(VERSION + 1)))).isInstanceOf(Result.Done.class);
    }

    private static Outcome<Confirmation> fenced(long fence) {
        return Outcome.done(new Confirmation(1, fence));
    }

    @Test
    void aRetryDoesNotCoverWhatHasComeBesideTheFirstTry() throws Exception {
        Leaf beside = new Leaf(new Dot(new Actor(2, 1), 9), Bytes.EMPTY, HybridTime.ofMillis(2), Bytes.utf8("w"));
        assertThat(coveredByRetry(beside, DELTA.context().with(beside.dot()))).isEqualTo(DELTA.context());
        DotSet withClosedBoot = coveredByRetry(beside, DELTA.context().union(DotSet.allBelow(new Actor(2, 2))));
        assertThat(withClosedBoot.contains(beside.dot())).isFalse();
        assertThat(withClosedBoot.contains(new Dot(new Actor(2, 1), 8))).isTrue();
    }

    private static DotSet coveredByRetry(Leaf beside, DotSet context) throws Exception {
        Delta row = new Delta(KEY, List.of(DELTA.leaves().getFirst(), beside), context, List.of(DOT));
        WholeWrite write = started(Consistency.ONE, 0b111);
        assertThat(write.assigned(new StampedWrite(row, 0, true))).contains(new Apply(1, row));
        AppliedWrite applied = only(write.ended(DONE)).orElseThrow();
        return TOKENS.context(applied.context(), PARTITION);
    }

    @Test
    void nothingIsSentWhenTooFewAreReachable() {
        Result.NotApplied<AppliedWrite> answer =
                notApplied(coordination(Consistency.QUORUM, 0b010).start());
        assertThat(progress(answer).required()).isEqualTo(2);
        assertThat(answer.failure().reason()).isEqualTo(Failure.Reason.TOO_FEW_REPLICAS);
        assertThat(answer.failure().message())
                .isEqualTo("The put of key \"cart:42\" was not done: QUORUM needs 2 of the replicas a, b, c, "
                        + "and only 1 (b) can be reached; not a, c. Retry when more of them are back, or "
                        + "use a lower consistency level.");
    }

    @Test
    void twoOfAPartitionWithOneReplicaIsRefusedClearly() {
        WholeWrite write =
                new WholeWrite(put(), new Candidates(List.of(A), 1, Consistency.TWO), PARTITION, TOKENS, VERSION);
        assertThat(notApplied(write.start()).failure())
                .isEqualTo(new Failure(
                        Failure.Reason.LEVEL_IMPOSSIBLE,
                        "The put of key \"cart:42\" was not done: TWO asks for 2 replicas and the key has only 1 (a)."
                                + " Ask for ONE or ALL.",
                        new Failure.Progress(2, List.of(), Optional.empty())));
    }

    @Test
    void anUnreachableReplicaIsLeftOutAndNotedAsUnconfirmed() {
        WholeWrite write = coordination(Consistency.QUORUM, 0b101);
        assertThat(write.start()).containsExactly(new Mutate(0));
        assertThat(write.assigned(ASSIGNMENT)).containsExactly(new Unconfirmed(1), new Apply(2, DELTA));
        assertThat(write.applied(2, LOST)).first().isEqualTo(new Unconfirmed(2));
    }

    @Test
    void replicasInOtherZonesGetAWriteAndDoNotCountForALocalQuorum() {
        WholeWrite write = new WholeWrite(
                put(),
                new Candidates(List.of(A, B, C), 0b111, Consistency.LOCAL_QUORUM, 0b011, 0b011, 0b011),
                PARTITION,
                TOKENS,
                VERSION);
        assertThat(write.start()).containsExactly(new Mutate(0));
        assertThat(write.assigned(ASSIGNMENT)).containsExactly(new Apply(1, DELTA), new Apply(2, DELTA));
        assertThat(write.applied(2, DONE)).isEmpty();
        assertThat(write.ended(DONE)).isEmpty();
        assertThat(write.applied(1, DONE)).containsExactly(new Answer(applied(A, B, C)));
    }

    @Test
    void whatOthersKeepOfARetryHasItsRecordInTheHistory() {
        WholeWrite write = new WholeWrite(
                put(),
                new Candidates(List.of(A, B, C), 0b001, Consistency.QUORUM).with(Map.of(1, new NodeId("f"))),
                PARTITION,
                TOKENS,
                VERSION);
        Delta recorded = DELTA.withHistory(DELTA);

        assertThat(write.start()).containsExactly(new Mutate(0));
        assertThat(write.assigned(new StampedWrite(recorded, 0, true))).contains(new Keep(1, recorded));
    }

    @Test
    void othersKeepAWriteForReplicasThatCannotBeReached() {
        NodeId fallback = new NodeId("f");
        WholeWrite write = new WholeWrite(
                put(),
                new Candidates(List.of(A, B, C), 0b001, Consistency.QUORUM).with(Map.of(1, fallback)),
                PARTITION,
                TOKENS,
                VERSION);
        assertThat(write.start()).containsExactly(new Mutate(0));
        assertThat(write.assigned(ASSIGNMENT)).containsExactly(new Keep(1, DELTA), new Unconfirmed(2));
        // Not by fallbacks alone: some replica must have it.
        assertThat(write.kept(1, Outcome.done(1L))).isEmpty();
        assertThat(only(write.ended(DONE)))
                .isEqualTo(new Result.Done<>(new AppliedWrite(
                        TOKENS.context(PARTITION, DELTA.context(), DELTA.leaves()),
                        2,
                        List.of(A),
                        Optional.of(DOT),
                        List.of(fallback))));
    }

    @Test
    void aWriteThatOnlyFallbacksHaveEndsWithTheLastAnswer() {
        Candidates candidates = new Candidates(List.of(A, B, C), 0b001, Consistency.QUORUM)
                .with(Map.of(1, new NodeId("f"), 2, new NodeId("g")));
        WholeWrite write = new WholeWrite(put(), candidates, PARTITION, TOKENS, VERSION);
        write.start();
        write.assigned(ASSIGNMENT);
        assertThat(write.kept(1, Outcome.done(1L))).isEmpty();
        assertThat(write.kept(2, Outcome.done(1L))).isEmpty();

        assertThat(write.ended(LOST).getLast())
                .isInstanceOf(Answer.class)
                .asString()
                .contains("Unknown", "only fallbacks have it");
    }

    @Test
    void theFirstReachableReplicaAssigns() {
        WholeWrite write = coordination(Consistency.QUORUM, 0b110);
        assertThat(write.start()).containsExactly(new Mutate(1));
        assertThat(write.assigned(ASSIGNMENT)).containsExactly(new Unconfirmed(0), new Apply(2, DELTA));
    }

    @ParameterizedTest
    @EnumSource(
            value = Reason.class,
            names = {"NOT_A_REPLICA", "NO_ACTOR", "NOT_VOTING", "OVERLOADED", "DAMAGED", "ENGINE_FAILED", "STOPPING"})
    void afterARefusalThatIsAboutTheReplicaTheNextOneIsAsked(Reason reason) {
        WholeWrite write = started(Consistency.QUORUM, 0b111);
        assertThat(write.ended(refused(reason))).containsExactly(new Mutate(1));
        assertThat(write.assigned(ASSIGNMENT)).containsExactly(new Apply(0, DELTA), new Apply(2, DELTA));
        assertThat(write.applied(0, DONE)).isEmpty();
        assertThat(write.ended(DONE)).containsExactly(new Answer(applied(A, B)));
    }

    @ParameterizedTest
    @EnumSource(
            value = Reason.class,
            names = {"STALE_PLACEMENT", "EXPIRED", "CONTEXT_FROM_NOWHERE", "TOO_MANY_SIBLINGS"})
    void afterARefusalThatIsAboutTheRequestNobodyElseIsAsked(Reason reason) {
        WholeWrite write = started(Consistency.QUORUM, 0b111);
        assertThat(notApplied(write.ended(refused(reason))).failure().message())
                .contains("node a refused it", "the detail");
    }

    @Test
    void aNewerLayoutIsNamed() {
        Failure failure = notApplied(started(Consistency.QUORUM, 0b111).ended(refused(Reason.STALE_PLACEMENT)))
                .failure();
        assertThat(failure.reason()).isEqualTo(Failure.Reason.LAYOUT_CHANGED);
        assertThat(failure.message()).contains("version 9");
    }

    @Test
    void whenAllRefuseItIsSurelyNotApplied() {
        WholeWrite write = started(Consistency.ONE, 0b111);
        write.ended(refused(Reason.STOPPING));
        write.ended(refused(Reason.STOPPING));
        Failure failure = notApplied(write.ended(refused(Reason.OVERLOADED))).failure();
        assertThat(failure.reason()).isEqualTo(Failure.Reason.OVERLOADED);
    }

    @Test
    void aReplicaThatTurnsOutUnreachableCountsAsSuch() {
        WholeWrite write = started(Consistency.QUORUM, 0b011);
        assertThat(notApplied(write.ended(refused(Reason.UNREACHABLE)))
                        .failure()
                        .reason())
                .isEqualTo(Failure.Reason.TOO_FEW_REPLICAS);
    }

    @Test
    void afterAnUnknownOutcomeNobodyElseIsAsked() {
        WholeWrite write = started(Consistency.QUORUM, 0b111);
        Result.Unknown<AppliedWrite> unknown = unknown(write.ended(LOST));
        assertThat(unknown.failure().reason()).isEqualTo(Failure.Reason.LEVEL_LOST);
        assertThat(progress(unknown).acknowledgedBy()).isEmpty();
        assertThat(progress(unknown).dot()).isEmpty();
        assertThat(unknown.failure().message()).contains("unknown outcome", "request id \"id-1\"");
    }

    @Test
    void whenTheLevelCannotBeReachedAnyMoreTheOutcomeIsUnknownAndSaysWhoHasIt() {
        WholeWrite write = assigned(Consistency.QUORUM, 0b111);
        write.ended(DONE);
        assertThat(write.applied(1, refused(Reason.STALE_PLACEMENT))).containsExactly(new Unconfirmed(1));
        List<Object> effects = write.applied(2, LOST);
        assertThat(effects).first().isEqualTo(new Unconfirmed(2));
        Result.Unknown<AppliedWrite> unknown = unknown(effects.subList(1, 2));
        assertThat(progress(unknown).acknowledgedBy()).containsExactly(A);
        assertThat(progress(unknown).required()).isEqualTo(2);
        assertThat(progress(unknown).dot()).contains(DOT);
        assertThat(unknown.failure().message()).contains("c: the connection broke");
    }

    @Test
    void atTheDeadlineTheOutcomeIsUnknownAndLaterAcknowledgementsChangeNothing() {
        WholeWrite write = assigned(Consistency.QUORUM, 0b111);
        write.ended(DONE);
        Result.Unknown<AppliedWrite> unknown = unknown(write.expired());
        assertThat(unknown.failure().reason()).isEqualTo(Failure.Reason.DEADLINE);
        assertThat(progress(unknown).acknowledgedBy()).containsExactly(A);
        assertThat(write.applied(1, DONE)).isEmpty();
        assertThat(write.expired()).isEmpty();
    }

    @Test
    void aDotThatIsAssignedAfterTheDeadlineIsStillCarriedToTheOthers() {
        WholeWrite write = started(Consistency.QUORUM, 0b111);
        assertThat(progress(unknown(write.expired())).dot()).isEmpty();
        assertThat(write.assigned(ASSIGNMENT)).containsExactly(new Apply(1, DELTA), new Apply(2, DELTA));
        assertThat(write.ended(DONE)).isEmpty();
        assertThat(write.applied(1, LOST)).containsExactly(new Unconfirmed(1));
        assertThat(write.applied(2, LOST)).containsExactly(new Unconfirmed(2));
    }

    @Test
    void aRefusalAfterTheDeadlineIsNotTriedElsewhere() {
        WholeWrite write = started(Consistency.QUORUM, 0b111);
        write.expired();
        assertThat(write.ended(refused(Reason.OVERLOADED))).isEmpty();
    }

    @Test
    void aCoordinatingReplicaThatFailsAfterItHasAssignedIsOneReplicaLess() {
        WholeWrite write = assigned(Consistency.QUORUM, 0b111);
        assertThat(write.ended(LOST)).containsExactly(new Unconfirmed(0));
        assertThat(write.applied(1, DONE)).isEmpty();
        assertThat(write.applied(2, DONE)).containsExactly(new Answer(applied(B, C)));
    }

    @Test
    void inEveryOrderOfEventsThereIsOneAnswerAndItNamesThoseWhoHaveTheWrite() {
        Seeds.run(3000, random -> {
            Consistency level = List.of(Consistency.values()).get(random.nextInt(4));
            WholeWrite write = assigned(level, 0b111);
            List<Integer> order = new ArrayList<>(List.of(0, 1, 2, 3));
            SortedSet<NodeId> done = new TreeSet<>();
            int failed = 0;
            int answers = 0;
            while (!order.isEmpty()) {
                int event = order.remove(/* index */ random.nextInt(order.size()));
                boolean isDeadline = event == 3;
                boolean good = !isDeadline && random.nextInt(3) > 0;
                if (good) {
                    done.add(List.of(A, B, C).get(event));
                } else if (!isDeadline) {
                    failed++;
                }
                Outcome<Confirmation> outcome = good ? DONE : LOST;
                List<Object> effects = isDeadline
                        ? write.expired()
                        : event == 0 ? write.ended(outcome) : write.applied(event, outcome);
                for (Object effect : effects) {
                    if (effect instanceof Answer(Result<AppliedWrite> result)) {
                        answers++;
                        if (done.size() >= level.required(3)) {
                            assertThat(result).isEqualTo(applied(done.toArray(new NodeId[0])));
                        } else {
                            assertThat(isDeadline || 3 - failed < level.required(3))
                                    .isTrue();
                            assertThat(progress((Result.Unknown<AppliedWrite>) result)
                                            .acknowledgedBy())
                                    .containsExactlyElementsOf(done);
                        }
                    }
                }
            }
            assertThat(answers).isEqualTo(1);
        });
    }

    private static WholeWrite started(Consistency level, long reachable) {
        WholeWrite write = coordination(level, reachable);
        write.start();
        return write;
    }

    private static WholeWrite assigned(Consistency level, long reachable) {
        WholeWrite write = started(level, reachable);
        write.assigned(ASSIGNMENT);
        return write;
    }

    private static WholeWrite coordination(Consistency level, long reachable) {
        return new WholeWrite(put(), new Candidates(List.of(A, B, C), reachable, level), PARTITION, TOKENS, VERSION);
    }

    private static Operation.Write put() {
        return new Operation.Write(
                KEY, Optional.of(Bytes.utf8("v")), Optional.empty(), Consistency.QUORUM, "id-1", 1000);
    }

    private static Result<AppliedWrite> applied(NodeId... by) {
        return new Result.Done<>(new AppliedWrite(
                TOKENS.context(PARTITION, DELTA.context(), DELTA.leaves()),
                2,
                List.of(by),
                Optional.of(DOT),
                List.of()));
    }

    private static Failure.Progress progress(Result.Failed<AppliedWrite> failed) {
        return (Failure.Progress) failed.failure().detail();
    }

    private static Outcome<Confirmation> refused(Reason reason) {
        return Outcome.refused(new Refusal(reason, 9, "the detail"));
    }

    private static Result.NotApplied<AppliedWrite> notApplied(List<Object> effects) {
        return (Result.NotApplied<AppliedWrite>) only(effects);
    }

    private static Result.Unknown<AppliedWrite> unknown(List<Object> effects) {
        return (Result.Unknown<AppliedWrite>) only(effects);
    }

    private static Result<AppliedWrite> only(List<Object> effects) {
        assertThat(effects).hasSize(1);
        return ((Answer) effects.getFirst()).result();
    }
}
