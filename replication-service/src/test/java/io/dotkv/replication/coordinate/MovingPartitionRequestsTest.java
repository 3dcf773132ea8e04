package io.dotkv.replication.coordinate;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.MultiValueRegister;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.VersionVector;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.coordinate.SpreadEffect.Apply;
import io.dotkv.replication.coordinate.SpreadEffect.Unconfirmed;
import io.dotkv.replication.coordinate.WriteEffect.Mutate;
import io.dotkv.replication.route.Candidates;
import io.dotkv.replication.route.TokenCodec;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.StampedWrite;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Requests for a partition that moves from the nodes a, b and c to b, c and d. The new replicas answer no reads yet.
 */
class MovingPartitionRequestsTest {
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");
    private static final NodeId D = new NodeId("d");
    private static final Key KEY = Key.of("k");
    private static final PartitionId PARTITION = new PartitionId(0);
    private static final Dot DOT = new Dot(new Actor(1, 1), 5);
    private static final Delta DELTA =
            MultiValueRegister.replaceCovered(KEY, DOT, HybridTime.ofMillis(1), Bytes.utf8("v"), VersionVector.NONE);
    private static final StampedWrite MADE = new StampedWrite(DELTA, 0, false);
    private static final Outcome<Confirmation> DONE = Outcome.done(new Confirmation(1, 0));
    private static final Outcome<Confirmation> LOST = Outcome.unknown("the connection broke");
    private static final TokenCodec TOKENS = new TokenCodec("ab".repeat(16), Bytes.wrap(new byte[32]));
    private static final Row ROW = new Row(DELTA.leaves(), DELTA.context());
    private static final Row EMPTY = new Row(List.of(), DotSet.EMPTY);

    private static Candidates moving(Consistency level, long reachable) {
        return new Candidates(List.of(A, B, C, D), reachable, level, 0b0111, 0b0111, 0b1110);
    }

    private static WholeWrite write(Consistency level, long reachable) {
        Operation.Write put =
                new Operation.Write(KEY, Optional.of(Bytes.utf8("v")), Optional.empty(), level, "id-1", 1000);
        return new WholeWrite(put, moving(level, reachable), PARTITION, TOKENS, 0);
    }

    private static WholeWrite assigned(Consistency level) {
        WholeWrite write = write(level, 0b1111);
        write.start();
        write.assigned(MADE);
        return write;
    }

    private static List<NodeId> acknowledgedBy(List<Object> effects) {
        return ((WriteEffect.Answer) effects.getLast()).result().orElseThrow().acknowledgedBy();
    }

    private static Failure failureOf(List<Object> effects) {
        return ((Result.NotApplied<AppliedWrite>) ((WriteEffect.Answer) effects.getLast()).result()).failure();
    }

    @Test
    void aWriteGoesToTheReplicasOfBothSets() {
        WholeWrite write = write(Consistency.QUORUM, 0b1111);
        assertThat(write.start()).containsExactly(new Mutate(0));
        assertThat(write.assigned(MADE)).containsExactly(new Apply(1, DELTA), new Apply(2, DELTA), new Apply(3, DELTA));
    }

    @Test
    void aWriteNeedsItsLevelInBothSets() {
        WholeWrite write = assigned(Consistency.QUORUM);
        assertThat(write.ended(DONE)).isEmpty();
        assertThat(write.applied(1, DONE)).as("one of b, c and d").isEmpty();
        assertThat(acknowledgedBy(write.applied(3, DONE))).containsExactly(A, B, D);
    }

    @Test
    void thoseThatAreInBothSetsAreEnough() {
        WholeWrite write = assigned(Consistency.QUORUM);
        write.applied(1, DONE);
        assertThat(acknowledgedBy(write.applied(2, DONE))).containsExactly(B, C);
    }

    @Test
    void allMeansTheReplicasOfBothSets() {
        WholeWrite write = assigned(Consistency.ALL);
        write.ended(DONE);
        write.applied(1, DONE);
        assertThat(write.applied(2, DONE)).isEmpty();
        assertThat(acknowledgedBy(write.applied(3, DONE))).containsExactly(A, B, C, D);
    }

    @Test
    void aWriteIsLostWhenOneOfTheSetsCannotReachTheLevelAnyMore() {
        WholeWrite write = assigned(Consistency.QUORUM);
        write.ended(DONE);
        write.applied(2, LOST);
        assertThat(write.applied(3, LOST).getLast())
                .isInstanceOfSatisfying(
                        WriteEffect.Answer.class,
                        answer -> assertThat(answer.result()).isInstanceOf(Result.Unknown.class));
    }

    @Test
    void whatTheNewReplicasNeedIsToldWhenTooFewOfThemCanBeReached() {
        assertThat(failureOf(write(Consistency.QUORUM, 0b0011).start()).message())
                .isEqualTo("The put of key \"k\" was not done: QUORUM needs 2 of the replicas a, b, c and, because the "
                        + "partition is moving, 2 of b, c, d, and only 2 (a, b) can be reached; not c, d. Retry when "
                        + "more of them are back, or use a lower consistency level.");
    }

    @Test
    void aNewReplicaDoesNotCoordinateWrites() {
        Outcome<Confirmation> refused =
                Outcome.refused(new Refusal(Refusal.Reason.NOT_VOTING, 1, "it may lack acknowledged writes"));
        WholeWrite write = write(Consistency.ONE, 0b1111);
        write.start();
        assertThat(write.ended(refused)).containsExactly(new Mutate(1));
        assertThat(write.ended(refused)).containsExactly(new Mutate(2));
        assertThat(failureOf(write.ended(refused)).reason()).isEqualTo(Failure.Reason.REFUSED_BY_REPLICAS);
    }

    @Test
    void aWriteThatHasItsDotGoesOnWithThoseThatHaveNotConfirmedIt() {
        WholeWrite write = write(Consistency.QUORUM, 0b1111);
        assertThat(write.round(MADE, next -> next.resume(new DeltaSpread.Progress(List.of(A, B), 0, false))))
                .containsExactly(new Apply(2, DELTA), new Apply(3, DELTA));
        assertThat(acknowledgedBy(write.applied(3, DONE))).containsExactly(A, B, D);
    }

    @Test
    void aWriteThatGoesOnIsAnsweredAtOnceWhenEnoughHaveConfirmedIt() {
        List<Object> effects = write(Consistency.QUORUM, 0b0111)
                .round(MADE, next -> next.resume(new DeltaSpread.Progress(List.of(B, C), 0, false)));
        assertThat(effects.subList(0, 2)).containsExactly(new Apply(0, DELTA), new Unconfirmed(3));
        assertThat(acknowledgedBy(effects)).containsExactly(B, C);
    }

    @Test
    void aWriteThatGoesOnCountsOnlyThoseThatStillHaveAReplica() {
        WholeWrite write = write(Consistency.QUORUM, 0b1111);
        assertThat(write.round(
                        MADE, next -> next.resume(new DeltaSpread.Progress(List.of(new NodeId("z"), B), 0, false))))
                .hasSize(3)
                .allMatch(Apply.class::isInstance);
        assertThat(acknowledgedBy(write.applied(2, DONE))).containsExactly(B, C);
    }

    private static ReadCoordination read(Consistency level, boolean monotonic, long reachable) {
        return new ReadCoordination(
                new Operation.Read(KEY, level, Optional.empty(), monotonic, 1000),
                moving(level, reachable),
                DotSet.EMPTY,
                1_000_000);
    }

    @Test
    void aReadAsksTheReadersOnly() {
        ReadCoordination read = read(Consistency.QUORUM, false, 0b1111);
        assertThat(read.start()).containsExactly(new ReadEffect.Ask(0), new ReadEffect.Ask(1));
        assertThat(read.slow()).containsExactly(new ReadEffect.Ask(2));
        assertThat(read.slow()).isEmpty();
    }

    @Test
    void aReadNeedsItsLevelOfTheReaders() {
        assertThat(read(Consistency.QUORUM, false, 0b1100).start())
                .singleElement()
                .isInstanceOfSatisfying(
                        ReadEffect.Fail.class,
                        fail -> assertThat(fail.failure().message())
                                .contains(
                                        "QUORUM needs 2 of the replicas a, b, c, and only 1 (c) can be reached; not a, b"));
    }

    /** What it returns must be seen by reads of the next phase, too. */
    @Test
    void whatAMonotonicReadReturnsIsBroughtToAMajorityOfBothSets() {
        ReadCoordination read = read(Consistency.QUORUM, true, 0b1111);
        read.start();
        read.answered(0, Outcome.done(ROW));
        assertThat(read.answered(1, Outcome.done(EMPTY)))
                .containsExactly(
                        new ReadEffect.Settle(1, DELTA),
                        new ReadEffect.Settle(2, DELTA),
                        new ReadEffect.Settle(3, DELTA));
        assertThat(read.settled(1, DONE)).isEmpty();
        assertThat(read.settled(2, DONE)).first().isEqualTo(new ReadEffect.Answer(ROW, List.of(A, B)));
    }

    @Test
    void aMonotonicReadDoesNotWaitForAReplicaThatHangsWhenANewOneCanTakeItsPlace() {
        ReadCoordination read = read(Consistency.QUORUM, true, 0b1111);
        read.start();
        read.answered(0, Outcome.done(ROW));
        assertThat(read.answered(1, Outcome.done(ROW))).contains(new ReadEffect.Settle(3, DELTA));
        assertThat(read.settled(3, DONE)).first().isEqualTo(new ReadEffect.Answer(ROW, List.of(A, B)));
    }
}
