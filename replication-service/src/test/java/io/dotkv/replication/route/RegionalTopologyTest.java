package io.dotkv.replication.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.cluster.api.state.LayoutChange;
import io.dotkv.cluster.api.state.MemberChange;
import io.dotkv.cluster.api.state.RegionChange;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.AgreeingCluster;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.ReplicationSettings;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The only partition is on e1 to e3 in the region e, and moves to u1 to u3 in the region u too. */
class RegionalTopologyTest {
    private static final PartitionId ONLY = new PartitionId(0);

    private final AgreeingCluster cluster = new AgreeingCluster(1, 3, "e1", "e2", "e3");

    RegionalTopologyTest() {
        List.of("e1", "e2", "e3")
                .forEach(name -> cluster.change(new RegionChange.SetRegion(new NodeId(name), name, "e")));
        List.of("u1", "u2", "u3")
                .forEach(name -> cluster.change(new MemberChange.Join(new NodeId(name), name, Optional.empty(), "u")));
    }

    private void moveOn(int phases) {
        cluster.change(new LayoutChange.Move(1, new TreeMap<>(Map.of(ONLY, List.of(1, 2, 3, 4, 5, 6)))));
        for (int phase = 0; phase < phases; phase++) {
            cluster.change(new LayoutChange.Advance(2 + phase, List.of(ONLY)));
        }
    }

    private Topology at(String node) {
        return at(cluster.now(), node);
    }

    private static Topology at(ClusterView view, String node) {
        return new TopologyTracker(Optional.empty(), (_, _) -> Optional.empty(), ReplicationSettings.DEFAULTS.calls())
                .of(new ClusterView(new NodeId(node), view.expect(), view.agreement(), view.members()))
                .orElseThrow();
    }

    private boolean isWritten(String coordinator, Consistency level, String... confirmed) {
        Topology topology = at(coordinator);
        Candidates candidates = topology.candidates(ONLY, topology.preferred(ONLY), level);
        return candidates
                .writes()
                .isReachedBy(Arrays.stream(confirmed)
                        .mapToLong(name -> 1L << candidates.nodes().indexOf(new NodeId(name)))
                        .sum());
    }

    private List<String> ranked(String coordinator, Consistency level) {
        return at(coordinator).ranked(ONLY, level).stream()
                .map(replica -> replica.node().name())
                .toList();
    }

    @Test
    void aNodeThatHasNotJoinedYetHasNoTopologySinceItsRegionIsNotAgreed() {
        ClusterView view = cluster.now();
        TopologyTracker tracker =
                new TopologyTracker(Optional.empty(), (_, _) -> Optional.empty(), ReplicationSettings.DEFAULTS.calls());

        assertThat(tracker.of(new ClusterView(new NodeId("u4"), view.expect(), view.agreement(), view.members())))
                .isEmpty();
    }

    @Test
    void eachLevelCountsItsOwnGroups() {
        moveOn(2);
        assertThat(isWritten("u1", Consistency.DEFAULT, "u2", "u3")).isTrue();
        assertThat(isWritten("u1", Consistency.LOCAL_QUORUM, "u1", "e1", "e2", "e3"))
                .isFalse();
        assertThat(isWritten("u1", Consistency.QUORUM, "u1", "e1", "e2", "e3")).isTrue();
        assertThat(isWritten("u1", Consistency.EACH_QUORUM, "u1", "e1", "e2", "e3"))
                .isFalse();
        assertThat(isWritten("u1", Consistency.EACH_QUORUM, "u1", "u2", "e2", "e3"))
                .isTrue();
    }

    @Test
    void localCommandsRunInTheOwnRegionAndOthersInOneOrder() {
        moveOn(2);
        assertThat(ranked("u2", Consistency.DEFAULT)).containsExactly("u1", "u2", "u3");
        assertThat(ranked("e2", Consistency.ONE)).containsExactly("e1", "e2", "e3");
        assertThat(ranked("u2", Consistency.QUORUM)).hasSize(6).isEqualTo(ranked("e2", Consistency.QUORUM));
    }

    @Test
    void aRegionWithoutReplicasUsesTheFirstAndWritesToBothWhileItGetsItsOwn() {
        assertThat(isWritten("u1", Consistency.DEFAULT, "e1", "e2")).isTrue();
        moveOn(0);
        assertThat(ranked("u1", Consistency.DEFAULT)).containsExactly("e1", "e2", "e3");
        assertThat(isWritten("u1", Consistency.DEFAULT, "e1", "e2")).isFalse();
        assertThat(isWritten("u1", Consistency.DEFAULT, "u1", "u2")).isFalse();
        assertThat(isWritten("u1", Consistency.DEFAULT, "e1", "e2", "u1", "u2")).isTrue();
        assertThat(isWritten("e1", Consistency.DEFAULT, "e1", "e2")).isTrue();
    }

    @Test
    void aMonotonicReadAsksAMajorityOfItsRegionIfItIsLocal() {
        moveOn(2);
        assertThat(Stream.of(Consistency.ONE, Consistency.DEFAULT, Consistency.TWO)
                        .map(level -> at("e1").levelOf(
                                        new Operation.Read(Key.of("k"), level, Optional.empty(), true, 1), ONLY)))
                .containsExactly(Consistency.LOCAL_QUORUM, Consistency.LOCAL_QUORUM, Consistency.QUORUM);
    }

    @Test
    void aRegionCountsAsFillingOnlyWhileAnotherHasAllPartitions() {
        cluster.change(new RegionChange.SetCounts(RegionReplicas.parse("e=3"), RegionReplicas.parse("u=3")));
        assertThat(at("u1").isRegionFilling()).isTrue();
        assertThat(at("e1").isRegionFilling()).isFalse();

        AgreeingCluster halves = new AgreeingCluster(2, 1, "e1", "u1");
        halves.change(new RegionChange.SetRegion(new NodeId("e1"), "e1", "e"));
        halves.change(new RegionChange.SetRegion(new NodeId("u1"), "u1", "u"));
        halves.change(new RegionChange.SetCounts(RegionReplicas.NONE, RegionReplicas.parse("e=1,u=1")));

        assertThat(at(halves.now(), "e1").isRegionFilling()).isFalse();
        assertThat(at(halves.now(), "u1").isRegionFilling()).isFalse();
    }
}
