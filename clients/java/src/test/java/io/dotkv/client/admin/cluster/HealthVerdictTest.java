package io.dotkv.client.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.dotkv.client.admin.cluster.HealthVerdict.Regional;
import io.dotkv.client.admin.cluster.HealthVerdict.Standing;
import io.dotkv.client.admin.cluster.PartitionLayout.Partition;
import io.dotkv.client.admin.cluster.PartitionLayout.Phase;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** All nodes hold all three partitions. A node is in the region with which its name begins. The first one judges. */
class HealthVerdictTest {
    private static final String SIX = "eu1 eu2 eu3 us1 us2 us3";

    private final SortedMap<String, String> members = new TreeMap<>();
    private final List<Partition> partitions = new ArrayList<>();
    private final Map<String, ReplicaVotes> votes = new HashMap<>();
    private final Set<String> cutOff = new HashSet<>();
    private ReplicasByRegion replicas = new ReplicasByRegion(Map.of());

    private void cluster(String names) {
        List<String> nodes = Splitter.on(' ').splitToList(names);
        for (String node : nodes) {
            members.put(node, node.substring(0, node.length() - 1));
            lacksVotes(node, Set.of(), Set.of());
        }
        for (int number = 0; number < 3; number++) {
            partitions.add(new Partition(number, nodes, List.of(), List.of(), Phase.STABLE));
        }
    }

    private void regions(String counts, String names) {
        replicas = ReplicasByRegion.parse(counts);
        cluster(names);
    }

    private void lacksVotes(String node, Set<Integer> full, Set<Integer> local) {
        votes.put(node, new ReplicaVotes(3, full.size(), full, local, false));
    }

    private HealthVerdict verdict(String... down) {
        Set<String> up = new HashSet<>(members.keySet());
        List.of(down).forEach(up::remove);
        List<String> nodes = partitions.getFirst().nodes();
        RegionInfo regions = new RegionInfo(nodes.getFirst(), replicas, members);
        return HealthVerdict.of(new HealthFacts(regions, partitions, nodes.size(), up, votes, Set.of(), cutOff));
    }

    @Test
    void membersAreAliveButTooFewReplicasOfOnePartitionVote() {
        cluster("n1 n2 n3");
        assertThat(verdict().standing()).isEqualTo(Standing.WHOLE);
        lacksVotes("n2", Set.of(0, 1), Set.of(0, 1));
        lacksVotes("n3", Set.of(2), Set.of(2));
        assertThat(verdict().standing()).isEqualTo(Standing.DEGRADED);
        assertThat(verdict().warning()).isEmpty();

        lacksVotes("n3", Set.of(1), Set.of(1));
        assertThat(verdict().standing()).isEqualTo(Standing.UNAVAILABLE);
        assertThat(verdict().text()).startsWith("All nodes are up: 1 of 3 partitions cannot serve QUORUM");
        assertThat(verdict().warning().orElseThrow()).startsWith("One lost disk would lose data: 1 of 3");
    }

    @Test
    void aNodeThatTellsOnlyHowManyPartitionsLackTheirVoteKeepsTheClusterFromBeingWhole() {
        cluster("n1 n2 n3");
        votes.put("n3", new ReplicaVotes(3, 2, Set.of(), Set.of(), false));
        assertThat(verdict().standing()).isEqualTo(Standing.DEGRADED);
        votes.put("n3", new ReplicaVotes(3, 3, Set.of(), Set.of(), false));
        assertThat(verdict("n2").withoutQuorum()).isEqualTo(3);
    }

    @Test
    void aNewReplicaNeedsNoVoteButWritesNeedAMajorityOfTheNextReplicas() {
        cluster("n1");
        members.put("n2", "n");
        lacksVotes("n2", Set.of(0), Set.of(0));
        partitions.set(0, new Partition(0, List.of("n1"), List.of("n1"), List.of("n1", "n2"), Phase.JOINING));
        assertThat(verdict().standing()).isEqualTo(Standing.WHOLE);
        assertThat(verdict("n2").text()).startsWith("n2 is down: 1 of 3 partitions cannot serve QUORUM");
    }

    @Test
    void aRegionIsAloneIfItsLinkIsDownOrTheOtherNodesAre() {
        regions("eu=3,us=3", SIX);
        HealthVerdict nodesDown = verdict("us1", "us2", "us3");
        cutOff.add("us");
        for (HealthVerdict cut : List.of(verdict(), nodesDown)) {
            assertThat(cut.text())
                    .startsWith(
                            "The region eu is alone: it does not reach the region us. Local reads and writes, restarts, expiry and backups go on. "
                                    + "QUORUM, EACH_QUORUM, strict keys, consumer groups, and changes of members and users are refused.");
            assertThat(cut.withoutQuorum()).isEqualTo(3);
            assertThat(cut.standing()).isEqualTo(Standing.DEGRADED);
            assertThat(cut.regional()).contains(new Regional("eu", 0, List.of("us"), true));
        }
    }

    @Test
    void aThirdRegionKeepsTheMajority() {
        regions("eu=3,us=3,ap=1", SIX + " ap1");
        cutOff.add("us");
        assertThat(verdict().text())
                .startsWith("The region eu does not reach the region us.")
                .contains("A majority of all replicas is left");
        assertThat(verdict().withoutQuorum()).isZero();
        assertThat(verdict().standing()).isEqualTo(Standing.DEGRADED);
    }

    @Test
    void aRegionWithoutItsMajorityIsNamedAlthoughQuorumWorks() {
        regions("eu=3,us=3", SIX);
        HealthVerdict verdict = verdict("eu2", "eu3");
        assertThat(verdict.text()).endsWith("LOCAL_QUORUM, the default level, fails in eu for 3 of 3 partitions.");
        assertThat(verdict.standing()).isEqualTo(Standing.UNAVAILABLE);
        assertThat(verdict.withoutQuorum()).isZero();
    }

    @Test
    void replicasThatVoteOnlyInTheirRegionServeLocalQuorum() {
        regions("eu=3,us=3", SIX);
        cutOff.add("us");
        lacksVotes("eu2", Set.of(0, 1, 2), Set.of(0));
        lacksVotes("eu3", Set.of(0, 1, 2), Set.of(0, 1));
        assertThat(verdict().withoutLocalQuorum()).isEqualTo(1);
    }
}
