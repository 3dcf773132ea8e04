package io.dotkv.cluster.admin;

import static io.dotkv.cluster.api.state.States.after;
import static io.dotkv.cluster.api.state.States.formedBy;
import static io.dotkv.cluster.api.state.States.join;
import static io.dotkv.cluster.api.state.States.move;
import static io.dotkv.cluster.api.state.States.node;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.dotkv.cluster.api.AwaitedMember;
import io.dotkv.cluster.api.AwaitedMember.Reason;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.LayoutChange;
import io.dotkv.kernel.PartitionId;
import java.util.List;
import org.junit.jupiter.api.Test;

class AwaitedMemberTest {
    private static final PartitionId FIRST = new PartitionId(0);
    private static final PartitionId SECOND = new PartitionId(1);

    /** Two partitions move from c to d, one after the other. */
    private static final ClusterState JOINING =
            after(formedBy("a", "b", "c"), join("d"), move(1, FIRST, 1, 2, 4), move(2, SECOND, 1, 2, 4));

    private static final ClusterState LEAVING = after(JOINING, new LayoutChange.Advance(3, List.of(FIRST, SECOND)));

    private static List<AwaitedMember> awaited(ClusterState state, String... dead) {
        return AwaitedMember.of(Views.of(state, dead), version -> version * 1_000);
    }

    @Test
    void nobodyIsAwaitedWhenNothingMoves() {
        assertThat(awaited(formedBy("a", "b", "c"), "c")).isEmpty();
    }

    @Test
    void aNewReplicaCopiesTheDataSinceTheFirstOfItsPartitionsMoves() {
        assertThat(awaited(JOINING)).containsExactly(new AwaitedMember(node("d"), Reason.COPIES_DATA, 2, 2_000));
    }

    @Test
    void aReplicaThatLeavesHandsOver() {
        assertThat(awaited(LEAVING)).containsExactly(new AwaitedMember(node("c"), Reason.HANDS_OVER, 2, 4_000));
    }

    @Test
    void aNewReplicaThatIsDeadIsAwaitedSinceItsDeath() {
        assertThat(awaited(JOINING, "d"))
                .containsExactly(new AwaitedMember(node("d"), Reason.NOT_ALIVE, 2, Views.SINCE_MILLIS));
    }

    @Test
    void oneDeadReplicaOfThreeIsNotAwaited() {
        assertThat(awaited(JOINING, "b")).extracting(AwaitedMember::reason).containsExactly(Reason.COPIES_DATA);
        assertThat(awaited(LEAVING, "c")).isEmpty();
    }

    @Test
    void deadReplicasAreAwaitedWhenNoMajorityIsLeft() {
        assertThat(awaited(JOINING, "a", "b"))
                .extracting(AwaitedMember::node, AwaitedMember::reason)
                .containsExactly(
                        tuple(node("a"), Reason.NOT_ALIVE),
                        tuple(node("b"), Reason.NOT_ALIVE),
                        tuple(node("d"), Reason.COPIES_DATA));
    }
}
