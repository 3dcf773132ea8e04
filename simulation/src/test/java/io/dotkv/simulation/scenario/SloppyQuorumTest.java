package io.dotkv.simulation.scenario;

import static io.dotkv.replication.api.Consistency.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.Result;
import io.dotkv.simulation.MoveFaults;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.SimulatedCluster.Setup;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StorageDescription;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Most replicas of a key are down, and other members keep writes for them. */
class SloppyQuorumTest {
    private static final String KEY = "k0";

    /** The replicas of the key, and the other nodes. */
    private record Roles(List<ScriptedNode> replicas, List<ScriptedNode> others) {
        static Roles of(SimulatedCluster c) {
            List<String> holders = c.holdersOf(KEY);
            return new Roles(
                    holders.stream().map(c::node).toList(),
                    c.nodes().stream()
                            .filter(node -> !holders.contains(node.name()))
                            .toList());
        }
    }

    private static boolean keepsHints(SimulatedCluster c, ScriptedNode node) {
        return node.machine().isUp()
                && c.await(node.machine().storage().call(new Requests.Describe()))
                        instanceof Outcome.Done<StorageDescription>(StorageDescription description)
                && !description.hints().kept().isEmpty();
    }

    private static boolean hasFallbacks(SimulatedCluster c) {
        return c.nodes().getFirst().machine().view().orElseThrow().agreement().orElseThrow().state().members().stream()
                .anyMatch(RegisteredMember::isFallback);
    }

    @Test
    void otherMembersKeepAWriteAndDeliverItWhenTheReplicasAreBack() {
        try (SimulatedCluster c = SimulatedCluster.of(5)) {
            Roles roles = Roles.of(c);
            ScriptedNode home = roles.replicas().getFirst();
            // Nodes have run for longer than a registration lasts without hints.
            c.pass(60 * SimulatedCluster.SECOND);
            roles.replicas().get(1).kill();
            roles.replicas().get(2).kill();
            c.pass(10 * SimulatedCluster.SECOND);
            assertThat(c.await(roles.others().getFirst().at(QUORUM).beginPut(KEY, "strict")))
                    .isInstanceOf(Result.NotApplied.class);
            AppliedWrite applied =
                    roles.others().getFirst().at(QUORUM).sloppily().put(KEY, "sloppy");
            assertThat(applied.acknowledgedBy()).containsExactly(home.id());
            assertThat(applied.fallbacks())
                    .isNotEmpty()
                    .isSubsetOf(roles.others().stream().map(ScriptedNode::id).toList());

            // Only the fallback can bring it.
            home.kill();
            roles.replicas().get(1).start();
            c.pass(20 * SimulatedCluster.SECOND);
            assertThat(roles.replicas().get(1).has(KEY)).containsExactly("sloppy");
            roles.replicas().get(2).start();
            home.start();
            c.settle();
            c.assertEverywhere(KEY, "sloppy");
            c.passUntil(() -> !hasFallbacks(c));
        }
    }

    /** Nobody retires the actor of the lost replica while the fallback, which has a write of it, is down. */
    @Test
    void aWriteSurvivesTheOnlyReplicaThatHasTakenIt() {
        loseTheOnlyReplica(FaultHooks.NONE, 2);
    }

    @Test
    void plantedForgottenHintsAreFound() {
        assertThatThrownBy(() -> loseTheOnlyReplica(MoveFaults.hintsAreForgotten(), 0))
                .hasStackTraceContaining("AcknowledgedWritesSurvive");
    }

    private static void loseTheOnlyReplica(FaultHooks hooks, int keepers) {
        try (SimulatedCluster c = SimulatedCluster.of(Setup.of(9).withDataLoss().with(hooks))) {
            Roles roles = Roles.of(c);
            ScriptedNode home = roles.replicas().stream()
                    .filter(node -> c.layout().heldBy(node.id()).size() == 1)
                    .findFirst()
                    .orElseThrow();
            List<ScriptedNode> others =
                    roles.replicas().stream().filter(node -> node != home).toList();
            others.forEach(ScriptedNode::kill);
            c.pass(10 * SimulatedCluster.SECOND);
            home.at(QUORUM).sloppily().put(KEY, "kept");
            c.pass(SimulatedCluster.SECOND);
            List<ScriptedNode> fallbacks =
                    c.nodes().stream().filter(node -> keepsHints(c, node)).toList();
            assertThat(fallbacks).hasSize(keepers);
            fallbacks.forEach(ScriptedNode::kill);
            home.kill();
            home.machine().disk().lose();
            others.forEach(ScriptedNode::start);
            home.start();
            c.pass(120 * SimulatedCluster.SECOND);
            fallbacks.forEach(ScriptedNode::start);
            c.settle();
            c.assertEverywhere(KEY, "kept");
        }
    }

    @Test
    void aWriteThatOnlyFallbacksHaveIsNotAcknowledged() {
        try (SimulatedCluster c = SimulatedCluster.of(5)) {
            Roles roles = Roles.of(c);
            roles.replicas().forEach(ScriptedNode::kill);
            c.pass(10 * SimulatedCluster.SECOND);
            assertThat(c.await(roles.others().getFirst().at(QUORUM).sloppily().beginPut(KEY, "lost")))
                    .isInstanceOf(Result.NotApplied.class);
            roles.replicas().forEach(ScriptedNode::start);
            c.settle();
        }
    }

    @Test
    void aFallbackDeliversWhatItKeepsBeforeItLeaves() {
        try (SimulatedCluster c = SimulatedCluster.of(5)) {
            Roles roles = Roles.of(c);
            ScriptedNode home = roles.replicas().getFirst();
            roles.replicas().get(1).kill();
            roles.replicas().get(2).kill();
            c.pass(10 * SimulatedCluster.SECOND);
            AppliedWrite applied = home.at(QUORUM).sloppily().put(KEY, "kept");
            ScriptedNode fallback = c.node(applied.fallbacks().getFirst().name());
            c.await(fallback.machine().endpoint().services().members().leaveForGood(false));
            c.pass(60 * SimulatedCluster.SECOND);
            assertThat(fallback.machine().departure()).isEmpty();
            roles.replicas().get(1).start();
            roles.replicas().get(2).start();
            c.passUntil(() -> fallback.machine().departure().isPresent());
            c.settle();
            c.assertEverywhere(KEY, "kept");
        }
    }
}
