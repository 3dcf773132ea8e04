package io.dotkv.replication.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.state.MemberChange;
import io.dotkv.cluster.api.state.RegionChange;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.AgreeingCluster;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.route.Topology;
import io.dotkv.replication.route.TopologyTracker;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The members have no replication layer, so no reports are awaited, and nothing else holds the mark back. */
class LagTableTest {
    private final AgreeingCluster cluster = new AgreeingCluster(1, 3, "e1");
    private final LagTable table = new LagTable();

    private void learn(ClusterView view, long nowNanos) {
        Topology topology = new TopologyTracker(
                        Optional.empty(), (_, _) -> Optional.empty(), ReplicationSettings.DEFAULTS.calls())
                .of(view)
                .orElseThrow();
        table.learn(new LagTable.Survey(RegionMap.of(view, topology), new TreeMap<>(), nowNanos));
    }

    @Test
    void reportsAdvanceNoMarkWhileGossipShowsANodeWhoseJoinIsNotKnownYet() {
        cluster.change(new RegionChange.SetRegion(new NodeId("e1"), "e1", "e"));
        cluster.change(new MemberChange.Join(new NodeId("u1"), "u1", Optional.empty(), "u"));
        ClusterView before = cluster.now();
        cluster.change(new MemberChange.Join(new NodeId("u2"), "u2", Optional.empty(), "u"));
        table.confirm("u", "e", 1);

        learn(
                new ClusterView(
                        before.self(),
                        before.expect(),
                        before.agreement(),
                        cluster.now().members()),
                5);
        assertThat(table.markOf("u", "e")).hasValue(1);

        learn(cluster.now(), 9);
        assertThat(table.markOf("u", "e")).hasValue(9);
    }
}
