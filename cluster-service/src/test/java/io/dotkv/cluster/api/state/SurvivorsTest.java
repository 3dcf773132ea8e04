package io.dotkv.cluster.api.state;

import static io.dotkv.cluster.api.state.States.acceptor;
import static io.dotkv.cluster.api.state.States.after;
import static io.dotkv.cluster.api.state.States.move;
import static io.dotkv.cluster.api.state.States.node;
import static io.dotkv.cluster.api.state.States.withRegions;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.layout.Placement.Phase;
import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.cluster.register.format.RegisterFormat;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SurvivorsTest {
    private static final StateChange GIVE_UP = new RegionChange.GiveUp("us");
    private static final List<PartitionId> FIRST = List.of(new PartitionId(0));

    /** The members of eu have the numbers 1 to 3, and those of us 4 to 6. */
    private static final ClusterState TWO = withRegions("eu=3,us=3", "eu=3,us=3");

    private static String refusal(ClusterState state, StateChange change) {
        return ((StateChange.Outcome.Refused) change.apply(state)).sentence();
    }

    private static void assertPlaced(ClusterState state, Phase phase, int[] current, int... next) {
        Placement placement = state.layout().placementOf(0);
        assertThat(placement.phase()).isEqualTo(phase);
        assertThat(placement.current()).containsExactlyInAnyOrder(current);
        assertThat(placement.next()).containsExactlyInAnyOrder(next);
    }

    private static int[] set(int... members) {
        return members;
    }

    private static ClusterState advanced(ClusterState state) {
        return after(state, new LayoutChange.Advance(state.layout().version(), FIRST));
    }

    @Test
    void theMembersAndTheCountGoAndPartitionsMoveEvenWhileMovesArePaused() throws MalformedException {
        ClusterState alone =
                after(TWO, new LayoutChange.SetMoves(TWO.moves(), TWO.moves().paused(true)), GIVE_UP);
        assertThat(alone.numbers().stream()).containsExactly(1, 2, 3);
        assertThat(alone.regions().replicas()).hasToString("eu=3");
        assertPlaced(alone, Phase.JOINING, set(1, 2, 3, 4, 5, 6), 1, 2, 3);
        assertThat(advanced(advanced(alone)).layout().placementOf(0).former()).containsOnlyKeys(4, 5, 6);
        assertThat(after(alone, GIVE_UP)).isEqualTo(alone);
        assertThat(RegisterFormat.decodeState(RegisterFormat.encode(alone))).isEqualTo(alone);
        assertThat(new LayoutChange.Abort(alone.layout().version(), FIRST).apply(alone))
                .isInstanceOf(StateChange.Outcome.Refused.class);
    }

    @Test
    void halfOfTheAcceptorsMustAllAcceptUntilTheHandoverHasEnded() {
        ClusterState alone = after(TWO, GIVE_UP);
        List<AcceptorId> two = List.of(acceptor("eu1"), acceptor("eu2"));
        assertThat(alone.acceptors().all()).containsExactly(acceptor("eu1"), acceptor("eu2"), acceptor("eu3"));
        assertThat(alone.acceptors().isQuorum(two::contains)).isFalse();
        assertThat(after(alone, new AcceptorChange.EndHandover()).acceptors().isQuorum(two::contains))
                .isTrue();
        assertThat(new Survivors(TWO, "us")
                        .objection(node -> !node.equals(node("eu3")))
                        .orElseThrow())
                .contains("[eu3]", "dotkv cluster recover");
    }

    @Test
    void aMajorityOfTheAcceptorsStaysAsItIs() {
        ClusterState three = withRegions("eu=3,us=3,ap=1", "eu=3,us=3,ap=1");
        assertThat(after(three, GIVE_UP).acceptors()).isEqualTo(three.acceptors());
    }

    @Test
    void whatCannotBeGivenUpIsRefusedWithTheReason() {
        assertThat(refusal(States.formedBy("a", "b"), GIVE_UP)).contains("no regions");
        assertThat(refusal(TWO, new RegionChange.GiveUp("mars"))).contains("the regions are eu, us");
        assertThat(refusal(after(TWO, GIVE_UP), new RegionChange.GiveUp("eu"))).contains("only region");
        assertThat(refusal(withRegions("eu=1,us=3", "eu=1,us=3"), GIVE_UP))
                .contains("only 1 of the 4 acceptors", "dotkv cluster recover");
        assertThat(refusal(advanced(advanced(after(TWO, move(1, FIRST.getFirst(), 4, 5, 6)))), GIVE_UP))
                .contains("1 partitions have no complete replica");
    }

    @Test
    void theNameIsNeverUsedAgain() {
        ClusterState alone = after(TWO, GIVE_UP);
        assertThat(refusal(alone, new MemberChange.Join(node("new"), "new-1", Optional.empty(), "us")))
                .contains("cannot be used again");
        assertThat(refusal(alone, new RegionChange.SetCounts(alone.regions().replicas(), RegionReplicas.parse("us=1"))))
                .contains("cannot be used again");
    }

    @Test
    void writesAtQuorumAreAtRiskIfTheRegionHasAMajorityOfTheReplicas() {
        assertThat(new Survivors(TWO, "us").partitionsAtRisk()).isZero();
        assertThat(new Survivors(withRegions("eu=2,us=3", "eu=3,us=3"), "us").partitionsAtRisk())
                .isEqualTo(4);
    }

    @Test
    void aMoveUnderWayContinuesFromTheReplicasThatAnswerReads() {
        ClusterState joining = after(TWO, States.join("eu4"), move(1, FIRST.getFirst(), 1, 2, 7, 4, 5, 6));
        assertPlaced(after(joining, GIVE_UP), Phase.JOINING, set(1, 2, 3, 4, 5, 6), 1, 2, 3);
        assertPlaced(after(advanced(joining), GIVE_UP), Phase.JOINING, set(1, 2, 7, 4, 5, 6), 1, 2, 7);
    }

    @Test
    void aDrainOfTheRegionGoesOnAndADrainTowardsItIsUndone() {
        ClusterState away = advanced(after(TWO, move(1, FIRST.getFirst(), 1, 2, 3)));
        assertPlaced(after(away, GIVE_UP), Phase.LEAVING, set(1, 2, 3, 4, 5, 6), 1, 2, 3);
        ClusterState towards = advanced(after(TWO, move(1, FIRST.getFirst(), 4, 5, 6)));
        assertPlaced(after(towards, GIVE_UP), Phase.JOINING, set(1, 2, 3, 4, 5, 6), 1, 2, 3);
    }

    @Test
    void aLaterDepartureDoesNotLetTheSurvivorsServeAloneAtOnce() {
        ClusterState alone = after(TWO, States.join("idle"), GIVE_UP);
        assertThat(after(alone, new MemberChange.Remove(node("idle"), "idle-1")).layout())
                .isEqualTo(alone.layout());
        assertThat(refusal(alone, new MemberChange.Remove(node("eu3"), "eu3-1")))
                .contains("--force");
        assertPlaced(
                after(alone, new MemberChange.Remove(node("eu3"), "eu3-1", true)),
                Phase.JOINING,
                set(1, 2, 3, 4, 5, 6),
                1,
                2);
    }
}
