package io.dotkv.cluster.register;

import static io.dotkv.cluster.api.state.States.acceptor;
import static io.dotkv.cluster.api.state.States.after;
import static io.dotkv.cluster.api.state.States.formedBy;
import static io.dotkv.cluster.api.state.States.join;
import static io.dotkv.cluster.api.state.States.leaving;
import static io.dotkv.cluster.api.state.States.move;
import static io.dotkv.cluster.api.state.States.node;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.Cluster.Departed;
import io.dotkv.cluster.api.NotAgreedException;
import io.dotkv.cluster.api.state.AcceptorId;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.DepartedMember.How;
import io.dotkv.cluster.api.state.MemberChange;
import io.dotkv.cluster.api.state.MemberRole;
import io.dotkv.cluster.api.state.StateChange.Outcome.Refused;
import io.dotkv.kernel.PartitionId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Members a, b and c hold the four partitions; d has joined and holds nothing. */
class DepartureTest {
    private static final ClusterState ABCD = after(formedBy("a", "b", "c"), join("d"));
    private static final Optional<List<AcceptorId>> ALL =
            Optional.of(List.of(acceptor("a"), acceptor("b"), acceptor("c")));
    private static final Optional<List<AcceptorId>> FORCED = Optional.empty();

    private static Departure departure(
            ClusterState state, String name, How how, Optional<List<AcceptorId>> liveAcceptors) {
        return Departure.of(Optional.of(Agreement.of(state)), node(name), how, liveAcceptors);
    }

    private static ClusterState afterwards(ClusterState state, Departure departure) {
        return after(state, departure.change().orElseThrow());
    }

    private static void assertRefused(String why, Runnable departure) {
        assertThatExceptionOfType(NotAgreedException.class)
                .isThrownBy(departure::run)
                .withMessageContaining(why);
    }

    @Test
    void whoLeavesFirstGetsTheRoleOfOneWhosePartitionsMove() {
        Departure departure = departure(ABCD, "a", How.LEFT, ALL);
        assertThat(departure.who()).isEqualTo(new Departed(node("a"), 1, 4));
        ClusterState state = afterwards(ABCD, departure);
        assertThat(state.member(node("a")).orElseThrow().role()).isEqualTo(MemberRole.USUAL.leaving(true));
        assertThat(state.layout()).isEqualTo(ABCD.layout());
    }

    @Test
    void whoHoldsNothingAndIsNoAcceptorLeavesAtOnce() {
        assertThat(afterwards(ABCD, departure(ABCD, "d", How.LEFT, ALL)).member(node("d")))
                .isEmpty();
    }

    @Test
    void nobodyLeavesWhosePartitionsNoOtherCanHold() {
        assertRefused(
                "no other member can hold the partitions of a",
                () -> departure(formedBy("a"), "a", How.LEFT, Optional.of(List.of(acceptor("a")))));
        ClusterState others = after(formedBy("a", "b"), leaving("b"));
        assertRefused("start another node first", () -> departure(others, "a", How.LEFT, ALL));
    }

    @Test
    void aMemberOfARegionThatWaitsForItsCountTakesNoPartitionsOver() {
        ClusterState state = after(formedBy("a"), new MemberChange.Join(node("b"), "b-1", Optional.empty(), "eu"));

        assertRefused("Restart a with --region eu", () -> departure(state, "a", How.LEFT, ALL));
    }

    @Test
    void whoIsForcedToLeaveGoesAtOnceWithWhatItHolds() {
        ClusterState state = afterwards(ABCD, departure(ABCD, "a", How.LEFT, FORCED));
        assertThat(state.member(node("a"))).isEmpty();
        assertThat(state.departure(node("a"), "a-1").orElseThrow().how()).isEqualTo(How.LEFT);
    }

    @Test
    void aMemberIsRemovedWhileEachPartitionKeepsItsMajority() {
        ClusterState state = afterwards(ABCD, departure(ABCD, "a", How.REMOVED, ALL));
        assertThat(state.member(node("a"))).isEmpty();
        assertThat(state.layout())
                .as("its place is kept until others have filled it")
                .isEqualTo(ABCD.layout());
    }

    @Test
    void aMemberWhoseLossWouldTakeTheMajorityFromAPartitionIsRemovedOnlyByForce() {
        ClusterState state = afterwards(ABCD, departure(ABCD, "a", How.REMOVED, ALL));
        MemberChange change = departure(state, "b", How.REMOVED, ALL).change().orElseThrow();
        assertThat(change.apply(state))
                .isInstanceOfSatisfying(
                        Refused.class,
                        refused -> assertThat(refused.sentence())
                                .contains("without b, 4 partitions would have no majority")
                                .contains("use --force"));
        assertThat(afterwards(state, departure(state, "b", How.REMOVED, FORCED)).member(node("b")))
                .isEmpty();
    }

    /** Each was checked when the other was still there. */
    @Test
    void ofTwoRemovalsAtOnceTheSecondIsRefusedWhenTheyTakeTheMajorityTogether() {
        MemberChange first = departure(ABCD, "a", How.REMOVED, ALL).change().orElseThrow();
        MemberChange second = departure(ABCD, "b", How.REMOVED, ALL).change().orElseThrow();
        assertThat(second.apply(after(ABCD, first))).isInstanceOf(Refused.class);
    }

    @Test
    void aNewReplicaIsNotMissedWhileItStillCatchesUp() {
        ClusterState moving = after(ABCD, move(1, new PartitionId(0), 4, 2, 3));
        assertThat(afterwards(moving, departure(moving, "d", How.REMOVED, ALL)).member(node("d")))
                .isEmpty();
    }

    @Test
    void aRemovalThatWouldLeaveTooFewAcceptorsIsRefused() {
        assertRefused(
                "too few of the 3 acceptors",
                () -> departure(ABCD, "a", How.REMOVED, Optional.of(List.of(acceptor("a"), acceptor("b")))));
    }

    @Test
    void whoHasGoneAlreadyIsAnsweredLikeOneThatGoesNow() {
        ClusterState state = afterwards(ABCD, departure(ABCD, "a", How.REMOVED, ALL));
        assertThat(departure(state, "a", How.REMOVED, ALL))
                .isEqualTo(new Departure(new Departed(node("a"), 1, 4), Optional.empty()));
    }

    @Test
    void whoWasNeverAMemberIsRefusedWithTheNamesOfTheMembers() {
        assertRefused(
                "z is no member of the cluster; its members are [a, b, c, d]",
                () -> departure(ABCD, "z", How.REMOVED, ALL));
    }
}
