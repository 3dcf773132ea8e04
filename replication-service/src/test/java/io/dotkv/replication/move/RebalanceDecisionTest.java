package io.dotkv.replication.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.layout.NumberedLayout;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.layout.Placement.Phase;
import io.dotkv.cluster.api.state.LayoutChange;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.PartitionClock;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One partition moves from members 1, 2 and 3 to members 2, 3 and 4, unless a test says otherwise. */
class RebalanceDecisionTest {
    private static final PartitionId ONLY = new PartitionId(0);
    private static final long VERSION = 7;
    private static final Optional<LayoutChange> ADVANCE = Optional.of(new LayoutChange.Advance(VERSION, List.of(ONLY)));
    private static final int[] FIVE = {1, 2, 3, 4, 5};
    private static final int[] THREE = {1, 2, 3};
    private static final DotSet SOME = DotSet.upTo(new Actor(1, 1), 5);
    private static final DotSet MORE = DotSet.upTo(new Actor(1, 1), 6);

    private final RebalanceDecision decision = new RebalanceDecision();
    private final Map<Integer, PartitionClock> answers = new HashMap<>();
    private IntPredicate isAlive = number -> true;

    private static PartitionClock clock(DotSet clock, long placement, boolean voting) {
        return new PartitionClock(ONLY, clock, "x/y", voting, List.of(), DotSet.EMPTY, placement);
    }

    private void answer(int member, DotSet clock) {
        answers.put(member, clock(clock, VERSION, true));
    }

    private void allAnswer(DotSet clock) {
        for (int member = 1; member <= 5; member++) {
            answer(member, clock);
        }
    }

    private Optional<LayoutChange> next(Phase phase) {
        return next(phase, new int[] {1, 2, 3}, new int[] {2, 3, 4});
    }

    private Optional<LayoutChange> next(Phase phase, int[] current, int[] target) {
        Placement placement = new Placement(VERSION, phase, current, target, Collections.emptySortedMap());
        NumberedLayout layout = new NumberedLayout(VERSION, 3, new Placement[] {placement});
        return decision.next(layout, Map.of(ONLY, answers), isAlive, _ -> List.of(), _ -> true);
    }

    @ParameterizedTest
    @EnumSource(
            value = Phase.class,
            names = {"JOINING", "LEAVING"})
    void whenEveryConditionHoldsThePartitionEntersItsNextPhase(Phase phase) {
        allAnswer(SOME);
        assertThat(next(phase)).isEqualTo(ADVANCE);
    }

    @Test
    void aPartitionThatDoesNotMoveHasNoNextPhase() {
        allAnswer(SOME);
        assertThat(next(Phase.STABLE, new int[] {1, 2, 3}, new int[] {1, 2, 3})).isEmpty();
    }

    @Test
    void aNewReplicaThatDoesNotVoteIsWaitedFor() {
        allAnswer(SOME);
        answers.put(4, clock(SOME, VERSION, false));
        assertThat(next(Phase.JOINING)).isEmpty();
    }

    @Test
    void aVoteUnderAnOlderPlacementDoesNotCount() {
        allAnswer(SOME);
        answers.put(4, clock(SOME, VERSION - 1, true));
        assertThat(next(Phase.JOINING)).isEmpty();
    }

    @Test
    void aNewReplicaThatDoesNotAnswerIsWaitedFor() {
        allAnswer(SOME);
        answers.remove(4);
        assertThat(next(Phase.JOINING)).isEmpty();
    }

    @Test
    void newReplicasVoteWhateverTheCurrentOnesAnswer() {
        answer(4, SOME);
        assertThat(next(Phase.JOINING)).isEqualTo(ADVANCE);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aLiveReplicaThatStillAnswersReadsOfOlderPlacementsIsWaitedFor(int member) {
        allAnswer(SOME);
        answers.put(member, clock(SOME, VERSION - 1, true));
        assertThat(next(Phase.LEAVING)).isEmpty();
        answers.remove(member);
        assertThat(next(Phase.LEAVING)).isEmpty();
    }

    @Test
    void aReplicaThatIsAwayIsNotWaitedForWhileOthersAreEnoughToRefuseOldReads() {
        isAlive = number -> number != 1;
        answer(2, SOME);
        answer(3, SOME);
        answer(4, SOME);
        assertThat(next(Phase.LEAVING)).isEqualTo(ADVANCE);
    }

    @Test
    void twoReplicasThatAreAwayCouldAnswerOldReadsTogether() {
        isAlive = number -> number > 2;
        answer(3, SOME);
        answer(4, SOME);
        assertThat(next(Phase.LEAVING)).isEmpty();
    }

    @Test
    void aMajorityOfTheNextReplicasNeedsEverythingThatALeavingOneHad() {
        allAnswer(SOME);
        answer(1, MORE);
        answer(2, MORE);
        assertThat(next(Phase.LEAVING)).isEmpty();
        answer(4, MORE);
        assertThat(next(Phase.LEAVING)).isEqualTo(ADVANCE);
    }

    @Test
    void whatALeavingReplicaGetsLaterIsNotWaitedFor() {
        allAnswer(SOME);
        answer(2, DotSet.EMPTY);
        answer(3, DotSet.EMPTY);
        assertThat(next(Phase.LEAVING)).isEmpty();
        allAnswer(SOME);
        answer(1, MORE);
        assertThat(next(Phase.LEAVING)).isEqualTo(ADVANCE);
    }

    @Test
    void whatALeavingReplicaHadCountsFromWhenItKnowsThePlacement() {
        allAnswer(SOME);
        answers.put(1, clock(SOME, VERSION - 1, true));
        isAlive = number -> number != 1;
        answer(2, DotSet.EMPTY);
        answer(3, DotSet.EMPTY);
        assertThat(next(Phase.LEAVING)).isEqualTo(ADVANCE);
        answer(1, MORE);
        assertThat(next(Phase.LEAVING)).isEmpty();
    }

    /** A write of members 3, 4 and 5 is unknown to members 1 and 2, which are a majority of the next replicas. */
    @Test
    void fewerReplicasFirstNeedEverything() {
        allAnswer(MORE);
        answer(1, SOME);
        answer(2, SOME);
        assertThat(next(Phase.JOINING, FIVE, THREE)).isEmpty();
        answer(2, MORE);
        assertThat(next(Phase.JOINING, FIVE, THREE)).isEqualTo(ADVANCE);
    }

    @Test
    void whatFewerReplicasNeedIsKnownWhenEnoughOfTheCurrentOnesVoteUnderThisPlacement() {
        allAnswer(SOME);
        answers.put(5, clock(SOME, VERSION, false));
        answers.put(4, clock(SOME, VERSION, false));
        assertThat(next(Phase.JOINING, FIVE, THREE)).isEqualTo(ADVANCE);
        answers.put(3, clock(SOME, VERSION, false));
        assertThat(next(Phase.JOINING, FIVE, THREE)).as("3 lost its disk").isEmpty();
        answers.put(3, clock(SOME, VERSION - 1, true));
        assertThat(next(Phase.JOINING, FIVE, THREE)).as("3 takes older writes").isEmpty();
    }

    /** Members that are away or gone, as digits. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            # phase,  away, gone, hopeless
            JOINING,  '',   '',   false
            JOINING,  '',   4,    true
            JOINING,  '',   1,    false
            JOINING,  4,    '',   false
            JOINING,  34,   '',   true
            JOINING,  134,  '',   false
            JOINING,  3,    1,    false
            LEAVING,  34,   '',   false
            LEAVING,  '',   4,    false
            """)
    void aMoveIsGivenUpWhenItsNewReplicasAreGoneOrWritesWaitForThem(
            Phase phase, String away, String gone, boolean isHopeless) {
        Placement placement = new Placement(VERSION, phase, THREE, new int[] {2, 3, 4}, Collections.emptySortedMap());
        assertThat(RebalanceDecision.isHopeless(
                        placement, number -> gone.indexOf('0' + number) < 0, number -> away.indexOf('0' + number) >= 0))
                .isEqualTo(isHopeless);
    }

    @Test
    void onlyPartitionsThatAreReadyEnterTheirNextPhase() {
        Placement joining =
                new Placement(VERSION, Phase.JOINING, new int[] {1}, new int[] {2}, Collections.emptySortedMap());
        PartitionId other = new PartitionId(1);
        NumberedLayout layout = new NumberedLayout(VERSION, 1, new Placement[] {joining, joining});
        PartitionClock votes = new PartitionClock(other, SOME, "x/y", true, List.of(), DotSet.EMPTY, VERSION);
        assertThat(decision.next(
                        layout, Map.of(ONLY, Map.of(), other, Map.of(2, votes)), isAlive, _ -> List.of(), _ -> true))
                .contains(new LayoutChange.Advance(VERSION, List.of(other)));
    }
}
