package io.dotkv.telemetry.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.layout.Formation;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.LayoutChange;
import io.dotkv.cluster.api.state.MemberChange;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClusterMetricsTest {
    private static final NodeId ANN = new NodeId("ann");
    private static final int PARTITIONS = 4;

    @Test
    void partitionsAreUnderReplicatedOnlyIfMoreReplicasAreBothWantedAndPossible() {
        ClusterState alone = ClusterState.first(new Formation(
                "ab".repeat(16), Bytes.wrap(new byte[32]), List.of(ANN), List.of("ann-1"), PARTITIONS, 1));
        StateChange raise = new LayoutChange.SetWantedReplicas(1, 2);
        StateChange join = new MemberChange.Join(new NodeId("bob"), "bob-1", Optional.empty());

        assertThat(underReplicated(after(alone, raise))).isZero();
        assertThat(underReplicated(after(alone, join))).isZero();
        assertThat(underReplicated(after(after(alone, raise), join))).isEqualTo(PARTITIONS);
    }

    private static ClusterState after(ClusterState state, StateChange change) {
        return ((StateChange.Outcome.Changed) change.apply(state)).state();
    }

    private static int underReplicated(ClusterState state) {
        return ClusterMetrics.underReplicated(new ClusterView(ANN, 1, Optional.of(Agreement.of(state)), List.of()));
    }
}
