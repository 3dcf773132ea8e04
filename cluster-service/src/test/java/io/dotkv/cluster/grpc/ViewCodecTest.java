package io.dotkv.cluster.grpc;

import static io.dotkv.cluster.api.state.States.after;
import static io.dotkv.cluster.api.state.States.formedBy;
import static io.dotkv.cluster.api.state.States.join;
import static io.dotkv.cluster.api.state.States.move;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.admin.Views;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.LayoutChange;
import io.dotkv.kernel.PartitionId;
import io.dotkv.proto.cluster.v1.GetClusterResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a cluster of four partitions reports when four replicas are wanted. */
class ViewCodecTest {
    private static final PartitionId FIRST = new PartitionId(0);
    private static final ClusterState RAISED = after(formedBy("a", "b", "c"), new LayoutChange.SetWantedReplicas(3, 4));

    private static GetClusterResponse report(ClusterState state) {
        return ViewCodec.encode(Views.of(state), 0);
    }

    @Test
    void partitionsAreWholeWithAReplicaOnEachOfTooFewMembers() {
        assertThat(report(RAISED).getPartitionsWhole()).isEqualTo(4);
    }

    @Test
    void theHomeIsTheFirstMemberUntilItMoves() {
        assertThat(report(RAISED).getHomesList()).containsExactly("a");
        ClusterState moved =
                after(RAISED, new LayoutChange.SetHome(RAISED.layout().version(), 3));
        assertThat(report(moved).getHomesList()).containsExactly("c");
    }

    @Test
    void partitionsThatARaiseOfTheReplicasHasNotReachedAreDegraded() {
        ClusterState state = after(RAISED, join("d"));
        state = after(state, move(state.layout().version(), FIRST, 1, 2, 3, 4));
        while (state.layout().isMoving()) {
            state = after(state, new LayoutChange.Advance(state.layout().version(), List.of(FIRST)));
        }
        GetClusterResponse report = report(state);
        assertThat(report.getPartitionsWhole()).isEqualTo(1);
        assertThat(report.getPartitionsDegraded()).isEqualTo(3);
        assertThat(report.getReplicas()).isEqualTo(3);
        assertThat(report.getWantedReplicas()).isEqualTo(4);
    }
}
