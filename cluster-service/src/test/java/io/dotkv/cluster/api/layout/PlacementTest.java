package io.dotkv.cluster.api.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.dotkv.cluster.api.layout.Placement.Phase;
import io.dotkv.kernel.Retirement;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The partition moves from members 1, 2 and 3 to members 4, 3 and 2. Member n is in boot 10 n. */
class PlacementTest {
    private static final int[] TARGET = {4, 3, 2};
    private static final Placement STABLE = Placement.stable(7, 1, 2, 3);
    private static final Placement JOINING = STABLE.moved(8, TARGET);
    private static final Placement LEAVING = JOINING.advanced(9, PlacementTest::bootOf);

    private static int bootOf(int number) {
        return 10 * number;
    }

    private static Placement settled(long version, Map<Integer, Integer> former, int... replicas) {
        return new Placement(version, Phase.STABLE, replicas, replicas, new TreeMap<>(former));
    }

    @Test
    void whileItMovesTheReadersComeFirstAndEachHolderOnce() {
        assertThat(STABLE.holders()).containsExactly(1, 2, 3);
        assertThat(JOINING.readers()).containsExactly(1, 2, 3);
        assertThat(JOINING.holders()).containsExactly(1, 2, 3, 4);
        assertThat(LEAVING.readers()).containsExactly(4, 3, 2);
        assertThat(LEAVING.holders()).containsExactly(4, 3, 2, 1);
    }

    @Test
    void onlyANewReplicaJoinsAndOnlyUntilItAnswersReads() {
        assertThat(JOINING.isJoining(4)).isTrue();
        assertThat(JOINING.isJoining(3)).isFalse();
        assertThat(JOINING.isJoining(1)).isFalse();
        assertThat(LEAVING.isJoining(4)).isFalse();
    }

    @Test
    void eachStepHasTheVersionOfItsLayout() {
        assertThat(JOINING.version()).isEqualTo(8);
        assertThat(LEAVING.version()).isEqualTo(9);
    }

    @Test
    void aMoveEndsWithTheNextReplicasAndRemembersTheBootOfWhomItLeft() {
        assertThat(LEAVING.advanced(10, PlacementTest::bootOf)).isEqualTo(settled(10, Map.of(1, 10), 4, 3, 2));
    }

    @Test
    void aMoveThatIsGivenUpEndsWithTheCurrentReplicasAndRemembersTheBootOfTheNewOne() {
        assertThat(JOINING.aborted(10, PlacementTest::bootOf)).isEqualTo(settled(10, Map.of(4, 40), 1, 2, 3));
    }

    @Test
    void aMoveThatIsGivenUpOnceTheNewReplicasAnswerReadsRunsBackwardsOnce() {
        Placement returning = LEAVING.aborted(10, PlacementTest::bootOf);
        assertThat(returning.readers()).containsExactly(1, 2, 3);
        assertThat(returning.holders()).containsExactly(1, 2, 3, 4);
        assertThat(returning.advanced(11, PlacementTest::bootOf)).isEqualTo(settled(11, Map.of(4, 40), 1, 2, 3));
        assertThatIllegalStateException().isThrownBy(() -> returning.aborted(11, PlacementTest::bootOf));
        assertThatIllegalStateException().isThrownBy(() -> STABLE.aborted(10, PlacementTest::bootOf));
    }

    @Test
    void whoHeldThePartitionTwiceIsRememberedWithTheLaterBoot() {
        Placement back = LEAVING.advanced(10, PlacementTest::bootOf).moved(11, new int[] {1, 2, 3});
        assertThat(back.aborted(12, number -> 99).former()).isEqualTo(Map.of(1, 99));
        assertThat(back.aborted(12, number -> 3).former()).isEqualTo(Map.of(1, 10));
    }

    @Test
    void aPartitionThatDoesNotMoveHasNoNextPhase() {
        assertThatIllegalStateException().isThrownBy(() -> STABLE.advanced(8, PlacementTest::bootOf));
    }

    @Test
    void aFormerHolderIsForgottenWhenTheBootInWhichItMayHaveWrittenIsRetired() {
        Placement moved = LEAVING.advanced(10, PlacementTest::bootOf);
        assertThat(moved.hasEventsOf(1)).isTrue();
        assertThat(moved.without(new TreeMap<>(Map.of(1, 10, 4, 99)))).isSameAs(moved);
        assertThat(moved.without(new TreeMap<>(Map.of(1, 11)))).isEqualTo(Placement.stable(10, TARGET));
        assertThat(moved.without(new TreeMap<>(Map.of(1, 11))).hasEventsOf(1)).isFalse();
    }

    /** Members are written as digits; E is the boot of one that has departed. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            # phase,  members left, replicas then, former holders then
            STABLE,   234,          same,          ''
            STABLE,   34,           3,             1E 2E
            STABLE,   4,            56,            1E 2E 3E
            JOINING,  234,          same,          ''
            JOINING,  123,          same,          ''
            JOINING,  12,           123,           4E
            JOINING,  34,           3,             1E 2E 4
            JOINING,  4,            4,             1E 2E 3E
            JOINING,  5,            56,            1E 2E 3E 4E
            LEAVING,  123,          same,          ''
            LEAVING,  234,          same,          ''
            LEAVING,  12,           123,           4E
            LEAVING,  34,           432,           1E
            LEAVING,  2,            2,             1E 3E 4E
            LEAVING,  14,           41,            2E 3E
            LEAVING,  5,            56,            1E 2E 3E 4E
            RETURNING,12,           123,           4E
            RETURNING,34,           432,           1E
            """)
    void afterALossThoseWhoHaveEverythingGoOnOrElseThoseWhoAreLeft(
            Phase phase, String left, String replicas, String former) {
        Placement before = switch (phase) {
            case STABLE -> STABLE;
            case JOINING -> JOINING;
            case LEAVING -> LEAVING;
            case RETURNING -> LEAVING.aborted(10, PlacementTest::bootOf);
        };
        Placement after = before.afterLoss(
                20,
                number -> left.indexOf('0' + number) >= 0,
                number -> left.indexOf('0' + number) >= 0 ? 10 * number : Retirement.EVERY_BOOT - 1,
                new int[] {5, 6});
        if (replicas.equals("same")) {
            assertThat(after).isSameAs(before);
            return;
        }
        Map<Integer, Integer> gone = new TreeMap<>();
        for (String each : former.split(" ", -1)) {
            int number = each.charAt(0) - '0';
            gone.put(number, each.endsWith("E") ? Retirement.EVERY_BOOT - 1 : 10 * number);
        }
        assertThat(after)
                .isEqualTo(settled(
                        20, gone, replicas.chars().map(digit -> digit - '0').toArray()));
    }

    @Test
    void aPartitionIsWholeWithAMajorityOfThoseWhoHaveEverything() {
        assertThat(JOINING.isWholeWith(Set.of(1, 2)::contains)).isTrue();
        assertThat(JOINING.isWholeWith(Set.of(3, 4)::contains)).isFalse();
        assertThat(LEAVING.isWholeWith(Set.of(1, 2)::contains)).isTrue();
        assertThat(LEAVING.isWholeWith(Set.of(3, 4)::contains)).isTrue();
        assertThat(LEAVING.isWholeWith(Set.of(1, 4)::contains)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "11", "1234567899"})
    void replicasAreOneToFifteenDifferentMembers(String digits) {
        int[] set = digits.chars().map(digit -> digit - '0').toArray();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Placement.stable(1, set))
                .withMessageContaining("1 to 15 replicas on different numbered members");
    }

    @Test
    void aPartitionThatDoesNotMoveHasOneSetOfReplicas() {
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        new Placement(1, Phase.STABLE, new int[] {1}, new int[] {2}, Collections.emptySortedMap()))
                .withMessageContaining("one set of replicas");
    }
}
