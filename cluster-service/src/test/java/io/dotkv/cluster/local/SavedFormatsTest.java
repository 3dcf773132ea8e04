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
        cluster.observe((_, view) -> view.agreement().ifPresent(_ -> seen.add(view.format())));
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
        assertThat(node.view().format()).isEqualTo(Feature.UNKNOWN_FORMAT);
        cluster.node(1).start();
        cluster.until("it is told", 5, () -> node.view().format() == Feature.CURRENT_FORMAT);
    }

    @Test
    void aFormatDoesNotHoldForALaterIncarnationThatAnOlderReleaseHasSaved() {
        Member member = MemberTest.member("a", 1, Health.ALIVE, "0", 0);
        assertThat(SavedFormats.of(List.of(member)).addTo(List.of(member, member.withIncarnation(2, "started"))))
                .extracting(Member::format)
                .containsExactly(Feature.CURRENT_FORMAT, Feature.UNKNOWN_FORMAT);
    }
}
