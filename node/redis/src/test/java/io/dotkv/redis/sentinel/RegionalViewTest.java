package io.dotkv.redis.sentinel;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.bus.FarMembers;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.cluster.api.state.LayoutChange;
import io.dotkv.cluster.api.state.RegionChange;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.AgreeingCluster;
import io.dotkv.replication.api.Consistency;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Whom the sentinel and the bus of the node eu1 depend on. */
final class RegionalViewTest {

    private static final String[] NAMES = {"eu1", "eu2", "eu3", "us1", "us2", "us3", "us4"};

    private final AgreeingCluster cluster = new AgreeingCluster(4, NAMES.length, NAMES);

    private void nameRegions() {
        Stream.of(NAMES)
                .forEach(name ->
                        cluster.change(new RegionChange.SetRegion(new NodeId(name), name, name.substring(0, 2))));
        cluster.change(new RegionChange.SetCounts(RegionReplicas.NONE, RegionReplicas.parse("eu=3,us=4")));
    }

    private List<Consistency> levelsWithoutMaster(String... dead) {
        ClusterView view = cluster.now();
        return Stream.of(Consistency.ONE, Consistency.LOCAL_QUORUM, Consistency.DEFAULT, Consistency.QUORUM)
                .filter(level -> MasterOrder.of(view, level)
                        .lacksMajority(node -> !List.of(dead).contains(node.name())))
                .toList();
    }

    private static List<String> orderOf(AgreeingCluster seen) {
        return MasterOrder.of(seen.now(), Consistency.DEFAULT).members().stream()
                .map(NodeId::name)
                .toList();
    }

    @Test
    void theHomeComesFirstAmongTheMembersOfTheRegion() {
        nameRegions();
        assertThat(orderOf(cluster)).containsExactly("eu1", "eu2", "eu3");
        cluster.change(new LayoutChange.SetHome(cluster.state().layout().version(), 3));
        assertThat(orderOf(cluster)).containsExactly("eu3", "eu1", "eu2");
        assertThat(cluster.now().homes()).extracting(NodeId::name).containsExactly("eu3", "us1");
    }

    @Test
    void withoutAHomeTheMembersComeByTheirNumbers() {
        AgreeingCluster large = new AgreeingCluster(4, 3, "a", "b", "c", "d");
        assertThat(orderOf(large)).containsExactly("a", "b", "c", "d");
        assertThat(large.now().homes()).isEmpty();
    }

    @Test
    void withoutRegionsTheDefaultNeedsAMajorityOfAll() {
        assertThat(levelsWithoutMaster("us1", "us2", "us3", "us4"))
                .containsExactly(Consistency.DEFAULT, Consistency.QUORUM);
        assertThat(FarMembers.of(cluster.now(), true)).isEqualTo(FarMembers.NONE);
    }

    @Test
    void aRegionThatIsCutOffKeepsItsMasters() {
        nameRegions();
        assertThat(levelsWithoutMaster("us1", "us2", "us3", "us4")).containsExactly(Consistency.QUORUM);
    }

    @Test
    void aNodeThatIsAloneInItsRegionIsNoMaster() {
        nameRegions();
        assertThat(levelsWithoutMaster("eu2", "eu3")).containsExactly(Consistency.LOCAL_QUORUM, Consistency.DEFAULT);
    }

    @Test
    void farMembersInvalidateOnlyForAGlobalLevel() {
        nameRegions();
        Set<String> us = Set.of("us1", "us2", "us3", "us4");
        assertThat(FarMembers.of(cluster.now(), true)).isEqualTo(new FarMembers(us, false));
        assertThat(FarMembers.of(cluster.now(), false)).isEqualTo(new FarMembers(us, true));
    }
}
