package io.dotkv.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.dotkv.kernel.Retirement.State;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The actors of node 1 before its second boot are retired. */
class RetirementTest {
    private static final PartitionId PARTITION = new PartitionId(0);
    private static final Actor FORMER = new Actor(1, 1);
    private static final DotSet ENDS = DotSet.upTo(FORMER, 5);
    private static final Map<State, Set<State>> LEGAL = Map.of(
            State.OPEN, Set.of(State.PROMISED, State.COMMITTED, State.ABORTED),
            State.PROMISED, Set.of(State.COMMITTED, State.ABORTED),
            State.COMMITTED, Set.of(State.RETIRED),
            State.RETIRED, Set.of(),
            State.ABORTED, Set.of());

    private static Retirement retirement(int below, State state, DotSet ends) {
        return new Retirement(new Actor(1, below), 7, state, new TreeMap<>(Map.of(PARTITION, ends)));
    }

    @ParameterizedTest
    @EnumSource
    void aRetirementTakesTheLegalTransitionsAndNoOther(State state) {
        for (State next : State.values()) {
            Retirement before = retirement(2, state, ENDS);
            if (LEGAL.getOrDefault(state, Set.of()).contains(next)) {
                assertThat(before.to(next)).isEqualTo(retirement(2, next, ENDS));
            } else {
                assertThatIllegalStateException().isThrownBy(() -> before.to(next));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void whoHasPromisedTakesNothingOfTheseActorsButTheEnds(State state) {
        Retirement retirement = retirement(2, state, ENDS);
        boolean isBound = state != State.OPEN && state != State.ABORTED;
        assertThat(retirement.admits(PARTITION, ENDS)).isTrue();
        assertThat(retirement.admits(PARTITION, DotSet.upTo(new Actor(1, 2), 9)))
                .isTrue();
        assertThat(retirement.admits(PARTITION, DotSet.upTo(new Actor(2, 1), 9)))
                .isTrue();
        assertThat(retirement.admits(PARTITION, DotSet.of(new Dot(FORMER, 6)))).isEqualTo(!isBound);
    }

    @Test
    void aReplicaIsCompleteWithTheEndsAndDoneWithTheFloor() {
        Retirement retirement = retirement(2, State.COMMITTED, ENDS);
        DotSet later = DotSet.upTo(new Actor(1, 2), 3);
        DotSet floor = DotSet.allBelow(new Actor(1, 2));
        assertThat(retirement.isComplete(PARTITION, ENDS.union(later))).isTrue();
        assertThat(retirement.isDone(ENDS.union(later))).isFalse();
        assertThat(retirement.isComplete(PARTITION, later)).isFalse();
        assertThat(retirement.isDone(floor.union(later))).isTrue();
    }

    @Test
    void theEndsAreOfTheRetiredActorsAlone() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> retirement(2, State.OPEN, DotSet.upTo(new Actor(1, 2), 1)));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> retirement(2, State.OPEN, DotSet.upTo(new Actor(2, 1), 1)));
        assertThatIllegalArgumentException().isThrownBy(() -> retirement(1, State.OPEN, DotSet.EMPTY));
        PartitionId other = new PartitionId(3);
        assertThat(retirement(2, State.OPEN, ENDS).within(List.of(other)).ends())
                .isEqualTo(Map.of(other, DotSet.EMPTY));
    }
}
