package io.dotkv.kubernetes;

import static io.dotkv.kubernetes.Clusters.node;
import static io.dotkv.kubernetes.Clusters.view;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.LayoutChange;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PodReadinessTest {
    private static final Set<NodeId> PEERS = Set.of(node(1), node(2));
    private static final Set<Integer> NUMBERS = Set.of(2, 3);

    private final ClusterState three = Clusters.of(3);
    private final ClusterView first = view(three, 0);

    @Test
    void aNodeIsReadyWhenItVotesAndHasPulledBothWays() {
        assertThat(new PodReadiness(true, 0, PEERS, NUMBERS).obstacle(first)).isEmpty();
        assertThat(new PodReadiness(true, 1, PEERS, NUMBERS).obstacle(first))
                .contains("some of its partitions do not vote yet");
        assertThat(new PodReadiness(true, 0, Set.of(node(1)), NUMBERS).obstacle(first))
                .contains("it has not caught up with db-2");
        assertThat(new PodReadiness(true, 0, PEERS, Set.of(3)).obstacle(first))
                .contains("it has not caught up with db-1");
    }

    @Test
    void aNodeWithoutAClusterOrABootIsNotReady() {
        assertThat(new PodReadiness(false, 0, PEERS, NUMBERS).obstacle(first)).isPresent();
        assertThat(new PodReadiness(true, 0, PEERS, NUMBERS)
                        .obstacle(new ClusterView(node(0), 3, Optional.empty(), List.of())))
                .isPresent();
    }

    @Test
    void aNodeThatIsDownIsNotWaitedFor() {
        assertThat(new PodReadiness(true, 0, Set.of(node(1)), Set.of(2)).obstacle(view(three, 0, 2)))
                .isEmpty();
    }

    @Test
    void partitionsThatAreStillCopiedAreNotWaitedFor() {
        ClusterState moving = Clusters.changed(
                Clusters.joined(three, 3),
                new LayoutChange.Move(
                        three.layout().version(), new TreeMap<>(Map.of(new PartitionId(0), List.of(1, 2, 4)))));
        assertThat(new PodReadiness(true, 1, Set.of(), Set.of()).obstacle(view(moving, 3)))
                .isEmpty();
    }
}
