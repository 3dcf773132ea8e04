package io.dotkv.cluster.api.state;

import static io.dotkv.cluster.api.state.States.after;
import static io.dotkv.cluster.api.state.States.boot;
import static io.dotkv.cluster.api.state.States.formedBy;
import static io.dotkv.cluster.api.state.States.join;
import static io.dotkv.cluster.api.state.States.move;
import static io.dotkv.cluster.api.state.States.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.layout.Placement.Phase;
import io.dotkv.cluster.api.state.StateChange.Outcome.Changed;
import io.dotkv.cluster.api.state.StateChange.Outcome.Refused;
import io.dotkv.cluster.api.state.StateChange.Refusal;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirement;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Partition 0 of members 1, 2 and 3 moves to members 2, 3 and 4. */
class LayoutChangeTest {
    private static final PartitionId MOVED = new PartitionId(0);
    private static final ClusterState ABCD = after(formedBy("a", "b", "c"), join("d"), boot("a", 0, 7));
    private static final ClusterState JOINING = after(ABCD, move(1, MOVED, 2, 3, 4));
    private static final ClusterState LEAVING = after(JOINING, advance(2, MOVED));
    private static final ClusterState MOVED_ON = after(LEAVING, advance(3, MOVED));

    private static final MoveSettings PAUSED = MoveSettings.USUAL.paused(true);

    @Test
    void operatorsPauseMovesAndNoChangeUndoesThat() {
        ClusterState paused = after(JOINING, new LayoutChange.SetMoves(MoveSettings.USUAL, PAUSED));
        assertThat(paused.layout()).isEqualTo(JOINING.layout());
        assertThat(after(paused, advance(2, MOVED), boot("a", 1, 8), join("e")).moves())
                .isEqualTo(PAUSED);
        assertThat(after(paused, new LayoutChange.SetMoves(MoveSettings.USUAL, PAUSED)))
                .isEqualTo(paused);
    }

    @Test
    void aMemberThatLosesAPartitionIsAFallbackUntilItEndsThatItself() {
        assertThat(LEAVING.hasFallbacks()).isFalse();
        assertThat(MOVED_ON.members())
                .extracting(RegisteredMember::fallback)
                .containsExactly(MOVED_ON.version(), 0L, 0L, 0L);
    }

    private static StateChange advance(long after, PartitionId... partitions) {
        return new LayoutChange.Advance(after, List.of(partitions));
    }

    private static StateChange abort(long after, PartitionId... partitions) {
        return new LayoutChange.Abort(after, List.of(partitions));
    }

    private static StateChange replicas(int before, int wanted) {
        return new LayoutChange.SetWantedReplicas(before, wanted);
    }

    static Stream<Arguments> refusals() {
        PartitionId none = new PartitionId(4);
        return Stream.of(
                Arguments.of(move(1, MOVED, 1, 2, 3), JOINING, Refusal.STALE, "from layout 1, and layout 2 holds now"),
                Arguments.of(move(3, MOVED, 1, 2, 3), JOINING, Refusal.STALE, "look at that one first"),
                Arguments.of(advance(1, MOVED), JOINING, Refusal.STALE, "layout 2 holds now"),
                Arguments.of(abort(1, MOVED), JOINING, Refusal.STALE, "layout 2 holds now"),
                Arguments.of(move(2, MOVED, 1, 2, 3), JOINING, Refusal.BUSY, "partition 0 is JOINING"),
                Arguments.of(advance(1, MOVED), ABCD, Refusal.BUSY, "partition 0 is STABLE"),
                Arguments.of(abort(1, MOVED), ABCD, Refusal.BUSY, "partition 0 is STABLE"),
                Arguments.of(
                        abort(4, MOVED), after(LEAVING, abort(3, MOVED)), Refusal.BUSY, "partition 0 is RETURNING"),
                Arguments.of(move(1, none, 1, 2, 3), ABCD, Refusal.UNFIT, "no partition 4 among 4"),
                Arguments.of(advance(1, none), ABCD, Refusal.UNFIT, "no partition 4 among 4"),
                Arguments.of(move(1, MOVED), ABCD, Refusal.UNFIT, "1 to 15 different members, not to []"),
                Arguments.of(move(1, MOVED, 1, 2, 2), ABCD, Refusal.UNFIT, "not to [1, 2, 2]"),
                Arguments.of(move(1, MOVED, 1, 2, 5), ABCD, Refusal.UNFIT, "not to [1, 2, 5]"),
                Arguments.of(replicas(3, 0), ABCD, Refusal.UNFIT, "1 to 9 replicas, not 0"),
                Arguments.of(replicas(3, 10), ABCD, Refusal.UNFIT, "1 to 9 replicas, not 10"),
                Arguments.of(replicas(2, 5), ABCD, Refusal.STALE, "starts from 2 replicas of each partition, and 3"),
                Arguments.of(
                        new LayoutChange.SetMoves(
                                PAUSED, MoveSettings.USUAL.paused(true).limited(2_000_000)),
                        ABCD,
                        Refusal.STALE,
                        "somebody else has changed"));
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void whatCannotTakeEffectIsRefusedWithASentence(StateChange change, ClusterState state, Refusal why, String part) {
        assertThat(change.apply(state)).isInstanceOfSatisfying(Refused.class, refused -> {
            assertThat(refused.reason()).isEqualTo(why);
            assertThat(refused.sentence()).contains(part);
        });
    }

    @Test
    void aMoveGoesThroughItsPhasesAndRemembersTheBootOfWhomItLeft() {
        assertThat(Stream.of(JOINING, LEAVING, MOVED_ON)
                        .map(state -> state.layout().placementOf(0).phase()))
                .containsExactly(Phase.JOINING, Phase.LEAVING, Phase.STABLE);
        Placement last = MOVED_ON.layout().placementOf(0);
        assertThat(last.current()).containsExactly(2, 3, 4);
        assertThat(last.former()).isEqualTo(Map.of(1, 1));
    }

    @Test
    void aMoveThatIsGivenUpLeavesThePartitionWhereItWas() {
        assertThat(after(JOINING, abort(2, MOVED)).layout().placementOf(0).current())
                .containsExactly(1, 2, 3);
    }

    @Test
    void aStepThatIsProposedOnceMoreIsRefusedBecauseTheLayoutHasChanged() {
        assertThat(Stream.of(move(1, MOVED, 2, 3, 4), advance(2, MOVED), advance(3, MOVED), abort(2, MOVED))
                        .map(change -> ((Refused) change.apply(MOVED_ON)).reason()))
                .containsOnly(Refusal.STALE);
    }

    @Test
    void aChangeOfNoPartitionChangesNothing() {
        assertThat(Stream.of(new LayoutChange.Move(1, new TreeMap<>()), advance(1), abort(1))
                        .map(change -> change.apply(ABCD)))
                .containsOnly(new Changed(ABCD, 0));
    }

    @Test
    void theNumberOfReplicasIsAnAimAndMovesNothingByItself() {
        ClusterState state = after(JOINING, replicas(3, 5));
        assertThat(state.layout()).isEqualTo(JOINING.layout().withReplicas(5));
        assertThat(replicas(3, 5).apply(state)).as("once more").isEqualTo(new Changed(state, 0));
    }

    @Test
    void ofAMemberThatHasDepartedNoBootIsLeftOut() {
        ClusterState removed = after(LEAVING, new MemberChange.Remove(node("a"), "a-1"), advance(3, MOVED));
        assertThat(removed.layout().placementOf(0).former()).isEqualTo(Map.of(1, Retirement.EVERY_BOOT - 1));
    }
}
