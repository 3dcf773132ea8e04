package io.dotkv.cluster.admin;

import static io.dotkv.cluster.api.state.States.after;
import static io.dotkv.cluster.api.state.States.formedBy;
import static io.dotkv.cluster.api.state.States.join;
import static io.dotkv.cluster.api.state.States.leaving;
import static io.dotkv.cluster.api.state.States.node;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.cluster.api.NotAgreedException;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.DepartedMember.How;
import io.dotkv.cluster.api.state.MemberChange;
import io.dotkv.cluster.api.state.MemberRole;
import org.junit.jupiter.api.Test;

class PlannedMovesTest {
    private static final ClusterState THREE = formedBy("a", "b", "c");
    private static final ClusterState FOUR = after(THREE, join("d"));

    @Test
    void nothingMovesWhileTheLayoutFitsTheMembers() {
        PlannedMoves plan = PlannedMoves.of(Views.of(THREE));
        assertThat(plan.targets()).isEmpty();
        assertThat(plan.replicas()).isEqualTo(3);
        assertThat(plan.objection()).isEmpty();
    }

    @Test
    void aNewMemberGetsItsShare() {
        PlannedMoves plan = PlannedMoves.of(Views.of(FOUR));
        assertThat(plan.targets().values()).hasSize(3).allMatch(target -> target.contains(4));
    }

    @Test
    void aPlanForAJoinIsThePlanAfterIt() {
        PlannedMoves plan = PlannedMoves.withJoined(Views.of(THREE), node("d"), MemberRole.USUAL, "");
        assertThat(plan.id())
                .isNotEmpty()
                .isEqualTo(PlannedMoves.of(Views.of(FOUR)).id());
        assertThat(PlannedMoves.withJoined(Views.of(THREE), node("a"), MemberRole.USUAL, "")
                        .objection())
                .isPresent();
    }

    @Test
    void aReplacementGetsThePartitionsOfTheReplacedMember() {
        PlannedMoves plan = PlannedMoves.withReplaced(Views.of(THREE, "c"), node("c"), node("d"));
        assertThat(plan.targets().values())
                .hasSize(4)
                .allSatisfy(target -> assertThat(target).containsExactlyInAnyOrder(1, 2, 4));
        assertThat(plan.objection()).isEmpty();
    }

    @Test
    void aZoneWithAMajorityOfSomeReplicasCannotBeRemovedSafely() {
        MemberRole east = new MemberRole("east", 1, false);
        ClusterState state = after(
                THREE,
                new MemberChange.SetRole(node("b"), "b-1", east),
                new MemberChange.SetRole(node("c"), "c-1", east));
        assertThat(PlannedMoves.withoutZone(Views.of(state, "b", "c"), "east")
                        .objection()
                        .orElseThrow())
                .contains("could be lost");
        assertThatThrownBy(() -> PlannedMoves.withoutZone(Views.of(state), "west"))
                .hasMessageContaining("no member is in zone");
    }

    @Test
    void nothingMovesToAMemberThatIsDead() {
        assertThat(PlannedMoves.of(Views.of(FOUR, "d")).targets()).isEmpty();
    }

    @Test
    void thePartitionsOfAMemberThatLeavesMoveToOthers() {
        PlannedMoves plan = PlannedMoves.without(Views.of(FOUR), node("a"), How.LEFT);
        assertThat(plan.targets()).hasSize(4);
        assertThat(plan.targets().values()).noneMatch(target -> target.contains(1));
        assertThat(plan.replicas()).isEqualTo(3);
        assertThat(plan.objection()).isEmpty();
    }

    @Test
    void withTooFewMembersEachPartitionHasFewerReplicas() {
        PlannedMoves plan = PlannedMoves.without(Views.of(THREE, "c"), node("c"), How.REMOVED);
        assertThat(plan.targets()).hasSize(4);
        assertThat(plan.replicas()).isEqualTo(2);
        assertThat(plan.wanted()).isEqualTo(3);
        assertThat(plan.objection()).isEmpty();
    }

    @Test
    void whatWouldBeRefusedIsNotSafeAndMovesNothing() {
        ClusterState others = after(THREE, leaving("a"), leaving("b"));
        PlannedMoves plan = PlannedMoves.without(Views.of(others), node("c"), How.LEFT);
        assertThat(plan.targets()).isEmpty();
        assertThat(plan.objection()).hasValueSatisfying(why -> assertThat(why).contains("no other member can hold"));
    }

    @Test
    void aMoveWithoutALiveMajorityIsNotSafe() {
        assertThat(PlannedMoves.without(Views.of(FOUR, "b", "c"), node("a"), How.LEFT)
                        .objection())
                .hasValueSatisfying(why -> assertThat(why).contains("no majority of their replicas alive"));
    }

    @Test
    void anotherNumberOfReplicasIsPlannedFor() {
        assertThat(PlannedMoves.withReplicas(Views.of(THREE), 2).targets().values())
                .hasSize(4)
                .allMatch(target -> target.size() == 2);
        PlannedMoves more = PlannedMoves.withReplicas(Views.of(THREE), 5);
        assertThat(more.targets()).isEmpty();
        assertThat(more.wanted()).isEqualTo(5);
    }

    @Test
    void thereIsNoPlanForAnUnknownMember() {
        assertThatThrownBy(() -> PlannedMoves.without(Views.of(THREE), node("x"), How.LEFT))
                .isInstanceOf(NotAgreedException.class)
                .hasMessageContaining("x is no member");
    }
}
