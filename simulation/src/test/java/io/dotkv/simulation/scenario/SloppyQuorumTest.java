package io.dotkv.simulation.scenario;

import static io.dotkv.replication.api.Consistency.ONE;
import static io.dotkv.replication.api.Consistency.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    /** Leaves a replica of the key and a member without one together, and cuts them off from the other two. */
    private static Roles split(SimulatedCluster c) {
        Roles roles = Roles.of(c);
        String[] far = {roles.replicas().get(1).name(), roles.replicas().get(2).name()};
        c.cut(roles.replicas().getFirst().name(), far);
        c.cut(roles.others().getFirst().name(), far);
        c.pass(10 * SimulatedCluster.SECOND);
        return roles;
    }

    private static String refusal(SimulatedCluster c, ScriptedNode node) {
        Result<AppliedWrite> result = c.await(node.at(QUORUM).sloppily().beginPut(KEY, "refused"));
        assertThat(result).isInstanceOf(Result.NotApplied.class);
        return ((Result.NotApplied<AppliedWrite>) result).failure().message();
    }

    private static void awaitRetirements(SimulatedCluster c) {
        c.passUntil(() -> c.nodes().stream()
                .map(ScriptedNode::agreed)
                .allMatch(state -> state.members().stream()
                        .allMatch(member -> state.retirements().floorOf(member.number()) >= member.boot())));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void bothHalvesOfASplitClusterTakeSloppyWrites(boolean wasRestarted) {
        try (SimulatedCluster c = SimulatedCluster.of(4)) {
            if (wasRestarted) {
                c.nodes().forEach(node -> node.put(KEY, "earlier"));
                c.settle();
                c.nodes().forEach(ScriptedNode::kill);
                c.nodes().forEach(ScriptedNode::start);
                c.awaitReady();
                awaitRetirements(c);
            }
            c.pass(60 * SimulatedCluster.SECOND);
            Roles roles = split(c);
            ScriptedNode fallback = roles.others().getFirst();
            assertThat(fallback.at(QUORUM).sloppily().put(KEY, "here").fallbacks())
                    .containsExactly(fallback.id());
            assertThat(roles.replicas()
                            .get(1)
                            .at(QUORUM)
                            .sloppily()
                            .put(KEY, "there")
                            .fallbacks())
                    .isEmpty();
            c.heal();
            c.settle();
            c.assertEverywhere(KEY, "here", "there");
        }
    }

    @Test
    void aFallbackKeepsARetryWithTheWritesThatHaveReplacedIt() {
        try (SimulatedCluster c = SimulatedCluster.of(4)) {
            c.nodes().getFirst().put(KEY, "acknowledged");
            c.settle();
            Roles roles = split(c);
            ScriptedNode home = roles.replicas().getFirst();
            home.at(ONE).as("retried").put(KEY, "replaced");
            home.at(ONE).put(KEY, "later");
            home.at(QUORUM).sloppily().retrying("retried").put(KEY, "replaced");

            home.kill();
            c.heal();
            c.pass(20 * SimulatedCluster.SECOND);

            assertThat(roles.replicas().get(1).get(KEY)).containsExactly("later");
        }
    }

    @Test
    void aRefusalSaysWhyNoFallbackStoodIn() {
        try (SimulatedCluster c = SimulatedCluster.of(4)) {
            Roles roles = Roles.of(c);
            ScriptedNode home = roles.replicas().getFirst();
            ScriptedNode other = roles.others().getFirst();
            c.pass(10 * SimulatedCluster.SECOND);
            List<ScriptedNode> away =
                    List.of(roles.replicas().get(1), roles.replicas().get(2), other);
            away.forEach(ScriptedNode::kill);
            c.pass(10 * SimulatedCluster.SECOND);
            assertThat(refusal(c, home)).contains("0 of the 1 other members can be reached");
            away.forEach(ScriptedNode::start);
            c.settle();
        }
        try (SimulatedCluster c = SimulatedCluster.of(3)) {
            List<ScriptedNode> away = c.nodes().subList(1, 3);
            away.forEach(ScriptedNode::kill);
            c.pass(10 * SimulatedCluster.SECOND);
            assertThat(refusal(c, c.nodes().getFirst())).contains("every member has a replica");
            away.forEach(ScriptedNode::start);
            c.settle();
        }
    }

    @Test
    void otherMembersKeepAWriteAndDeliverItWhenTheReplicasAreBack() {
        try (SimulatedCluster c = SimulatedCluster.of(5)) {
            Roles roles = Roles.of(c);
            ScriptedNode home = roles.replicas().getFirst();
            c.pass(10 * SimulatedCluster.SECOND);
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
            awaitRetirements(c);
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
            assertThat(refusal(c, roles.others().getFirst())).contains("needs at least one replica");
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
