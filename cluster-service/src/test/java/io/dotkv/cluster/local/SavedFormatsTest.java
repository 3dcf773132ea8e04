package io.dotkv.cluster.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.ClusterStore;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.MemberTest;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Feature;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class SavedFormatsTest {
    @Test
    void foundersKnowTheFormatInTheirFirstViewAndAfterARestartWithoutPeers() {
        SimulatedCluster cluster = SimulatedCluster.of(3, 3, 1);
        Set<Integer> seen = new TreeSet<>();
        cluster.observe((_, view) -> view.agreement().ifPresent(_ -> seen.add(view.format(Feature.UNKNOWN_FORMAT))));
        cluster.startAll().untilFormed(20);
        cluster.nodes().forEach(SimulatedNode::crash);
        cluster.node(0).start();
        cluster.run(1);
        assertThat(seen).containsExactly(Feature.CURRENT_FORMAT);
    }

    @Test
    void formatsThatAreDamagedAreLearnedAgainAlsoOfAMemberThatIsDown() {
        SimulatedCluster cluster = SimulatedCluster.formed(3, 1);
        SimulatedNode node = cluster.node(0);
        cluster.nodes().forEach(SimulatedNode::crash);
        var disk = node.copyOfDisk();
        disk.put(ClusterStore.Document.FORMATS, Bytes.utf8("damage"));
        node.putBack(disk);
        node.start();
        cluster.run(1);
        assertThat(node.view().tooOld()).isEmpty();
        assertThat(node.view().format(0)).isEqualTo(Feature.OLDEST_FORMAT);
        cluster.node(1).start();
        cluster.until("it is told", 5, () -> node.view().format(0) == Feature.CURRENT_FORMAT);
    }

    @Test
    void aSavedFormatHoldsForALaterIncarnation() {
        Member member = MemberTest.member("a", 1, Health.ALIVE, "0", 0);
        Member later = member.withIncarnation(2, "started").withFormat(Feature.UNKNOWN_FORMAT);

        assertThat(SavedFormats.of(List.of(member)).addTo(List.of(later)))
                .extracting(Member::format)
                .containsExactly(Feature.CURRENT_FORMAT);
    }
}
