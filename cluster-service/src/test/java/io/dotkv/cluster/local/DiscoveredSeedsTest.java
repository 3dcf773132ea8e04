package io.dotkv.cluster.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.Agreement;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What nodes make of the answers of a discovery service, also of empty, partial and wrong ones. */
class DiscoveredSeedsTest {
    private static final String SEED = "dns:dotkv.test:3000";

    private final SimulatedCluster cluster = new SimulatedCluster(7);

    private List<SimulatedNode> start(int expect, boolean isJoinOnly, String... names) {
        cluster.network().checkClusters(this::clusterIdAt);
        cluster.adjust(settings ->
                settings.with(settings.forming().withDiscovered(List.of(SEED)).withJoinOnly(isJoinOnly)));
        List<SimulatedNode> nodes = Stream.of(names)
                .map(name -> cluster.add(name, SimulatedCluster.addressOf(name), List.of(SEED), expect))
                .toList();
        nodes.forEach(SimulatedNode::start);
        return nodes;
    }

    private String clusterIdAt(String address) {
        return cluster.up().stream()
                .filter(node -> node.address().equals(address))
                .flatMap(node -> node.agreement().stream())
                .map(Agreement::clusterId)
                .findFirst()
                .orElse("");
    }

    private void list(String... hosts) {
        cluster.network()
                .name(SEED, Stream.of(hosts).map(SimulatedCluster::addressOf).toList());
    }

    private List<SimulatedNode> formed(String... names) {
        list(names);
        List<SimulatedNode> nodes = start(names.length, false, names);
        cluster.untilFormed(5);
        return nodes;
    }

    @Test
    void nodesFormOnceTheAnswerHasAllOfThem() {
        list();
        start(4, false, "a", "b");
        cluster.run(5);
        list("a", "b");
        cluster.run(5);
        list("c", "d");
        cluster.network().divide(Set.copyOf(start(4, false, "c", "d")));
        cluster.run(5);
        list();
        cluster.network().heal();
        cluster.run(5);
        assertThat(cluster.clusterIds()).isEmpty();

        list("a", "b", "c", "d");

        cluster.untilFormed(5);
        assertThat(cluster.clusterIds()).hasSize(1);
    }

    @Test
    void newNodesFormNoSecondClusterWhileListedMembersAreSilent() {
        List<SimulatedNode> members = formed("a", "b", "c");
        list("a", "b", "c", "d", "e", "f");
        members.forEach(SimulatedNode::crash);

        start(3, false, "d", "e", "f");
        cluster.run(20);
        members.forEach(SimulatedNode::start);

        cluster.untilFormed(20);
        assertThat(cluster.hadTwoClusters()).isFalse();
    }

    @Test
    void nodesThatOnlyJoinFormNoSecondClusterFromAnAnswerWithoutMembers() {
        formed("a", "b", "c");
        list("d", "e", "f");

        start(3, true, "d", "e", "f");
        cluster.run(20);
        list("a", "d", "e", "f");

        cluster.untilFormed(10);
        assertThat(cluster.hadTwoClusters()).isFalse();
    }

    @Test
    void membersRestartWithoutAnAnswer() {
        List<SimulatedNode> members = formed("a", "b", "c");
        list();

        members.forEach(SimulatedNode::crash);
        members.forEach(SimulatedNode::start);

        cluster.untilFormed(5);
        assertThat(cluster.clusterIds()).hasSize(1);
    }

    @Test
    void membersFindEachOtherAtNewAddressesAlsoIfTheyMeetInHalvesFirst() {
        List<SimulatedNode> members = formed("a", "b", "c", "d");
        list("new-a", "new-b", "new-c", "new-d");
        for (SimulatedNode member : members) {
            member.crash();
            member.moveTo(SimulatedCluster.addressOf("new-" + member.id()));
        }
        members.forEach(SimulatedNode::start);
        cluster.network().divide(Set.copyOf(members.subList(0, 2)));
        cluster.run(60);

        cluster.network().heal();

        cluster.untilFormed(30);
        assertThat(cluster.clusterIds()).hasSize(1);
    }

    @Test
    void aWrongAnswerNeitherStopsAMemberNorDrawsInAStranger() {
        List<SimulatedNode> members = formed("a", "b", "c");
        list("namesake", "stranger");
        cluster.adjust(settings -> settings);
        List<SimulatedNode> others = List.of(
                cluster.add("a", "namesake.test:3000", List.of("nowhere.test:3000"), 3),
                cluster.add("stranger", "stranger.test:3000", List.of("nowhere.test:3000"), 3));
        others.forEach(SimulatedNode::start);

        members.getLast().crash();
        cluster.run(30);

        assertThat(members.getFirst().fatal()).isEmpty();
        assertThat(others).allMatch(other -> other.isUp() && other.agreement().isEmpty());
    }

    @Test
    void aWholeClusterAsksNoService() {
        formed("a", "b", "c");
        cluster.run(10);
        int before = cluster.network().lookUps();

        cluster.run(60);

        assertThat(cluster.network().lookUps()).isEqualTo(before);
    }
}
