package io.dotkv.cluster.api.state;

import static io.dotkv.cluster.api.state.States.after;
import static io.dotkv.cluster.api.state.States.boot;
import static io.dotkv.cluster.api.state.States.formedBy;
import static io.dotkv.cluster.api.state.States.join;
import static io.dotkv.cluster.api.state.States.leaving;
import static io.dotkv.cluster.api.state.States.node;
import static io.dotkv.cluster.api.state.States.open;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Retirement;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What becomes of the layout when members have gone for good: 1 to 3 hold all partitions, d is number 4. */
class MemberLossTest {
    private static final ClusterState ABCD = after(formedBy("a", "b", "c"), join("d"));

    private static StateChange remove(String name) {
        return new MemberChange.Remove(node(name), name + "-1", true);
    }

    @Test
    void whileAMajorityOfThePlacesIsFilledTheyStay() {
        ClusterState state = after(ABCD, remove("a"));
        assertThat(state.layout()).isEqualTo(ABCD.layout());
        assertThat(state.isStillPlaced(node("a"))).isTrue();
    }

    @Test
    void withoutAMajorityTheReplicasThatAreLeftHoldThePartitionsAlone() {
        ClusterState state = after(ABCD, remove("a"), remove("c"));
        assertThat(state.version()).isEqualTo(ABCD.version() + 2);
        assertThat(state.layout().version()).isEqualTo(2);
        assertThat(state.layout().which(placement -> placement.isHeldBy(2))).hasSize(4);
        assertThat(state.isStillPlaced(node("a"))).isFalse();
        Placement first = state.layout().placementOf(0);
        assertThat(first.current()).containsExactly(2);
        assertThat(first.former()).isEqualTo(Map.of(1, Retirement.EVERY_BOOT - 1, 3, Retirement.EVERY_BOOT - 1));
    }

    @Test
    void withoutAnyReplicaAMemberBeginsWithNothingThatDoesNotLeave() {
        ClusterState state = after(ABCD, join("e"), leaving("d"), remove("a"), remove("b"), remove("c"));
        assertThat(state.layout().which(placement -> placement.isHeldBy(5))).hasSize(4);
        assertThat(state.layout().isHolder(4)).isFalse();
    }

    @Test
    void whenAllThatAreLeftAreLeavingTheyHoldThePartitionsNevertheless() {
        ClusterState state = after(ABCD, leaving("d"), remove("a"), remove("b"), remove("c"));
        assertThat(state.layout().which(placement -> placement.isHeldBy(4))).hasSize(4);
    }

    @Test
    void aRetirementThatIsOpenEndsWhenTheLayoutChangesAndNotBefore() {
        ClusterState open = after(ABCD, boot("b", 0, 1), boot("b", 1, 2), open(2, 2, 7, DotSet.EMPTY), remove("a"));
        assertThat(open.retirements().of(2)).isPresent();
        assertThat(after(open, remove("c")).retirements().of(2)).isEmpty();
    }
}
