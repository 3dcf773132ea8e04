package io.dotkv.kubernetes;

import static io.dotkv.cluster.api.state.DepartedMember.How.LEFT;
import static io.dotkv.kubernetes.Clusters.departed;
import static io.dotkv.kubernetes.Clusters.leaving;
import static io.dotkv.kubernetes.Clusters.view;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.MemberChange;
import io.dotkv.cluster.api.state.RegionChange;
import io.dotkv.kernel.NodeId;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PodRulesTest {
    private static final Scale.Version VERSION = new Scale.Version("uid", 1, "1");

    private final ClusterState three = Clusters.of(3);
    private final ClusterState five = Clusters.of(5);

    private static PodRules rules(int replicas, int wanted, ClusterView view) {
        return new PodRules(
                PodName.of(view.self()).orElseThrow(), new Scale(replicas, wanted, 0, false, VERSION), view);
    }

    private static PodRules updating(int pods, ClusterView view) {
        return new PodRules(PodName.of(view.self()).orElseThrow(), new Scale(pods, pods, 0, true, VERSION), view);
    }

    @Test
    void podsThatAreScaledAwayLeaveBeforeTheyStop() {
        for (int ordinal : new int[] {3, 4}) {
            assertThat(rules(3, 3, view(five, ordinal)).mustLeave()).isTrue();
            assertThat(rules(3, 3, view(five, ordinal)).delayOfStop()).isPresent();
        }
        assertThat(rules(3, 3, view(leaving(five, 4), 4)).mustLeave()).isFalse();
        assertThat(rules(3, 3, view(departed(five, 4, LEFT), 4)).delayOfStop()).isEmpty();
    }

    @Test
    void aRestartOrAScaleOfZeroHandsNothingOver() {
        for (int wanted : new int[] {0, 5}) {
            PodRules rules = rules(wanted, wanted, view(five, 4));
            assertThat(rules.mustLeave()).isFalse();
            assertThat(rules.delayOfStop()).isEmpty();
        }
        assertThat(rules(0, 0, view(five, 0, 3, 4)).replicas()).isZero();
        assertThat(rules(0, 0, view(leaving(five, 4), 4)).mustStay()).isFalse();
    }

    @Test
    void aPodThatIsWantedAgainStays() {
        assertThat(rules(5, 5, view(leaving(five, 4), 4)).mustStay()).isTrue();
        assertThat(rules(5, 5, view(five, 4)).mustStay()).isFalse();
    }

    @Test
    void aMemberWhosePodIsGoneIsRecalledByTheFirstLiveMember() {
        assertThat(rules(3, 3, view(five, 0)).replicas()).isEqualTo(3);
        assertThat(rules(3, 3, view(five, 0, 3)).replicas()).isEqualTo(4);
        assertThat(rules(3, 3, view(five, 0, 4)).replicas()).isEqualTo(5);
        assertThat(rules(3, 3, view(five, 1, 4)).replicas()).isEqualTo(3);
        assertThat(rules(3, 3, view(five, 1, 0, 4)).replicas()).isEqualTo(5);
    }

    @Test
    void recalledPodsGoOnLeavingAndAreScaledAwayWhenTheyHaveLeft() {
        assertThat(rules(5, 3, view(leaving(five, 3), 3)).mustStay()).isFalse();
        assertThat(rules(5, 3, view(five, 3)).delayOfStop()).isPresent();
        assertThat(rules(5, 3, view(five, 0)).replicas()).isEqualTo(5);
        assertThat(rules(5, 3, view(departed(five, 3, LEFT), 0)).replicas()).isEqualTo(5);
        assertThat(rules(5, 3, view(departed(five, 4, LEFT), 0)).replicas()).isEqualTo(4);
        assertThat(rules(5, 3, view(three, 0)).replicas()).isEqualTo(3);
    }

    @Test
    void podsThatHaveNotJoinedYetAndMembersFromElsewhereChangeNoScale() {
        assertThat(rules(5, 5, view(three, 0)).replicas()).isEqualTo(5);
        ClusterState mixed =
                Clusters.changed(three, new MemberChange.Join(new NodeId("other-7"), "x", Optional.empty()));
        ClusterView withoutTheOther = new ClusterView(
                Clusters.node(0), 3, view(mixed, 0).agreement(), view(three, 0).members());
        assertThat(rules(3, 3, withoutTheOther).replicas()).isEqualTo(3);
    }

    @Test
    void aRollingUpdateWaitsOnlyWhileItWouldBreakAQuorum() {
        assertThat(updating(3, view(three, 2, 0)).delayOfStop()).isPresent();
        assertThat(updating(3, view(three, 2)).delayOfStop()).isEmpty();
        assertThat(updating(3, view(three, 2, 0, 1)).delayOfStop()).isEmpty();
        assertThat(updating(1, view(Clusters.of(1), 0)).delayOfStop()).isEmpty();
        assertThat(rules(3, 3, view(three, 2, 0)).delayOfStop()).isEmpty();
    }

    @Test
    void aRegionKeepsItsOwnMajorityAndScalesItsOwnPods() {
        ClusterState state = Clusters.of(6, 6);
        for (int ordinal = 0; ordinal < 6; ordinal++) {
            state = Clusters.changed(
                    state,
                    new RegionChange.SetRegion(
                            Clusters.node(ordinal), Clusters.instance(ordinal), ordinal < 3 ? "eu" : "us"));
        }
        state = Clusters.changed(
                state, new RegionChange.SetCounts(RegionReplicas.NONE, RegionReplicas.parse("eu=3,us=3")));
        assertThat(updating(6, view(state, 5, 4)).delayOfStop()).isPresent();
        assertThat(updating(6, view(state, 5, 0)).delayOfStop()).isEmpty();
        assertThat(rules(4, 4, view(state, 3, 5)).replicas()).isEqualTo(6);
        assertThat(rules(3, 3, view(state, 0, 5)).replicas()).isEqualTo(3);
    }

    @Test
    void namesOfPodsEndWithTheirOrdinal() {
        assertThat(PodName.of(new NodeId("a-1-10"))).contains(new PodName("a-1", 10));
        assertThat(PodName.of(new NodeId("n3001"))).isEmpty();
        assertThat(PodName.of(new NodeId("a-01"))).isEmpty();
        assertThat(PodName.of(new NodeId("a-99999999999"))).isEmpty();
    }
}
