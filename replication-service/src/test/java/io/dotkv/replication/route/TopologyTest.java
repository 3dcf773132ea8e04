package io.dotkv.replication.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.state.LayoutChange;
import io.dotkv.cluster.api.state.MemberChange;
import io.dotkv.cluster.api.state.MemberRole;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.AgreeingCluster;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Refusal.Reason;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The only partition moves from the nodes a, b and c to d, c and e, as node a sees it. */
class TopologyTest {
    private static final PartitionId ONLY = new PartitionId(0);
    private static final Operation.Write PUT = new Operation.Write(
            Key.of("k"), Optional.of(Bytes.EMPTY), Optional.empty(), Consistency.QUORUM, "id", 1000);

    private final AgreeingCluster cluster = new AgreeingCluster(1, 3, "a", "b", "c");
    private final Set<String> unreachable = new HashSet<>();
    private final Set<String> batching = new HashSet<>();
    private final Map<NodeId, UnreachableStorage> storages = new HashMap<>();

    /** A storage that is there unless a test says otherwise. */
    private final class Known extends UnreachableStorage {
        private final String node;

        Known(NodeId node) {
            super(node);
            this.node = node.name();
        }

        @Override
        public boolean isReachable() {
            return !unreachable.contains(node);
        }

        @Override
        public boolean isBatching() {
            return batching.contains(node);
        }
    }

    private void moving(boolean isLeaving) {
        cluster.change(new MemberChange.Join(new NodeId("d"), "d", Optional.empty()));
        cluster.change(new MemberChange.Join(new NodeId("e"), "e", Optional.empty()));
        cluster.change(new LayoutChange.Move(1, new TreeMap<>(Map.of(ONLY, List.of(4, 3, 5)))));
        if (isLeaving) {
            cluster.change(new LayoutChange.Advance(2, List.of(ONLY)));
        }
    }

    private Topology topology() {
        return new TopologyTracker(
                        Optional.of(new Known(new NodeId("a"))),
                        (_, member) -> Optional.of(storages.computeIfAbsent(member.node(), Known::new)),
                        ReplicationSettings.DEFAULTS.calls())
                .of(cluster.now())
                .orElseThrow();
    }

    private static List<String> names(ReplicaClient[] replicas) {
        return Arrays.stream(replicas).map(replica -> replica.node().name()).toList();
    }

    @Test
    void aMonotonicReadAsksAMajorityWhateverItsLevel() {
        Operation.Read read = new Operation.Read(Key.of("k"), Consistency.ONE, Optional.empty(), true, 1000);
        assertThat(topology().levelOf(read, ONLY)).isEqualTo(Consistency.QUORUM);
    }

    @Test
    void whileAPartitionMovesThoseThatAnswerReadsComeFirstWhoeverIsReachable() {
        moving(false);
        unreachable.add("b");
        assertThat(names(topology().preferred(ONLY))).containsExactly("a", "c", "b", "d", "e");
        cluster.change(new LayoutChange.Advance(2, List.of(ONLY)));
        assertThat(names(topology().preferred(ONLY))).containsExactly("d", "c", "e", "a", "b");
    }

    @Test
    void aReplicaToWhichAMessageIsAboutToGoComesBeforeOthersThatCanBeReached() {
        for (String joined : List.of("b", "c")) {
            batching.clear();
            batching.add(joined);
            assertThat(names(topology().preferred(ONLY))).startsWith("a", joined);
        }
        unreachable.add("c");
        assertThat(names(topology().preferred(ONLY))).containsExactly("a", "b", "c");
    }

    @Test
    void candidatesKnowWhoAnswersReadsAndWhichSetsAWriteNeeds() {
        moving(false);
        Candidates joining = candidates();
        assertThat(joining.which(joining.readers())).extracting(NodeId::name).containsExactly("a", "b", "c");
        assertThat(joining.which(joining.current())).extracting(NodeId::name).containsExactly("a", "b", "c");
        assertThat(joining.which(joining.next())).extracting(NodeId::name).containsExactly("c", "d", "e");
        cluster.change(new LayoutChange.Advance(2, List.of(ONLY)));
        Candidates leaving = candidates();
        assertThat(leaving.which(leaving.readers())).extracting(NodeId::name).containsExactly("d", "c", "e");
        assertThat(leaving.which(leaving.current())).extracting(NodeId::name).containsExactly("c", "a", "b");
        assertThat(leaving.which(leaving.next())).extracting(NodeId::name).containsExactly("d", "c", "e");
    }

    private Candidates candidates() {
        Topology topology = topology();
        return topology.candidates(ONLY, topology.preferred(ONLY), Consistency.QUORUM);
    }

    /** Nodes are written as letters. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            # leaving, unreachable, enough to write, enough to read
            false,     '',          true,            true
            false,     b,           true,            true
            false,     bc,          false,           false
            false,     de,          false,           true
            true,      de,          false,           false
            true,      ab,          false,           true
            """)
    void aWriteNeedsEnoughReplicasOfBothSetsAndAReadOfOne(
            boolean isLeaving, String away, boolean canWrite, boolean canRead) {
        moving(isLeaving);
        away.chars().forEach(letter -> unreachable.add(Character.toString(letter)));
        Topology topology = topology();
        assertThat(topology.hasEnough(PUT)).isEqualTo(canWrite);
        assertThat(topology.hasEnough(new Operation.Read(Key.of("k"), Consistency.QUORUM, 1000)))
                .isEqualTo(canRead);
    }

    @Test
    void aMemberThatWasRemovedKeepsItsPlaceAndCannotBeReached() {
        cluster.change(new MemberChange.Remove(new NodeId("b"), "b"));
        Topology topology = topology();
        assertThat(names(topology.preferred(ONLY))).containsExactly("a", "c", "b");
        assertThat(topology.replica(new NodeId("b")).isReachable()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # reason,       placement, outdated
            STALE_PLACEMENT, 2,        true
            NOT_A_REPLICA,   2,        true
            NOT_A_REPLICA,   1,        false
            NOT_VOTING,      2,        false
            """)
    void itIsOutdatedWhenAReplicaRefusesSinceItKnowsANewerLayout(Reason reason, long placement, boolean isOutdated) {
        Topology topology = topology();
        topology.saw(Outcome.unknown("broke"));
        assertThat(topology.isOutdated()).isFalse();
        topology.saw(Outcome.refused(new Refusal(reason, placement, "")));
        assertThat(topology.isOutdated()).isEqualTo(isOutdated);
    }

    private void inZone(String zone, String... nodes) {
        for (String node : nodes) {
            cluster.change(new MemberChange.SetRole(new NodeId(node), node, new MemberRole(zone, 1, false)));
        }
    }

    @Test
    void replicasInTheOwnZoneArePreferredAndCountAloneForALocalQuorum() {
        inZone("west", "b");
        inZone("east", "a", "c");
        Topology topology = topology();
        assertThat(names(topology.preferred(ONLY))).containsExactly("a", "c", "b");
        Candidates local = topology.candidates(ONLY, topology.preferred(ONLY), Consistency.LOCAL_QUORUM);
        assertThat(local.reads()).isEqualTo(new Quorum(0b011, 2));
        assertThat(local.writes()).isEqualTo(new Quorum(0b011, 2));
        unreachable.add("b");
        assertThat(topology().hasEnough(at(Consistency.LOCAL_QUORUM))).isTrue();
        unreachable.add("c");
        assertThat(topology().hasEnough(at(Consistency.LOCAL_QUORUM))).isFalse();
    }

    private static Operation.Write at(Consistency level) {
        return new Operation.Write(Key.of("k"), Optional.of(Bytes.EMPTY), Optional.empty(), level, "id", 1000);
    }

    @Test
    void membersWithoutAReplicaKeepWritesOnceTheyAreRegistered() {
        cluster.change(new MemberChange.Join(new NodeId("d"), "d", Optional.empty()));
        unreachable.addAll(List.of("b", "c"));
        Operation.Write sloppy = PUT.sloppy(true);
        assertThat(topology().hasEnough(sloppy)).isFalse();
        assertThat(topology().missingFallbacks(ONLY))
                .extracting(member -> member.node().name())
                .containsExactly("d");
        cluster.change(new MemberChange.SetFallback(new NodeId("d"), "d", 0, true));
        assertThat(topology().hasEnough(sloppy)).isTrue();
        assertThat(topology().hasEnough(PUT)).isFalse();
        assertThat(topology().fallbacks(ONLY, topology().preferred(ONLY))).hasSize(1);
        assertThat(topology().missingFallbacks(ONLY)).isEmpty();
        unreachable.add("a");
        assertThat(topology().hasEnough(sloppy)).as("without any replica").isFalse();
    }
}
