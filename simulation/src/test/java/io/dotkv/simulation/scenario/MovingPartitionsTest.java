package io.dotkv.simulation.scenario;

import static io.dotkv.replication.api.Consistency.ALL;
import static io.dotkv.replication.api.Consistency.ONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.api.Result;
import io.dotkv.simulation.MoveFaults;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.SimulatedCluster.Setup;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.machine.ForwardingStorage;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes join and leave, and partitions move to others meanwhile. */
class MovingPartitionsTest {
    private static final int KEYS = 20;

    private static void fill(SimulatedCluster c, String value) {
        for (int number = 0; number < KEYS; number++) {
            c.node("n1").put("k" + number, value);
        }
    }

    private static void assertAll(ScriptedNode node, String value) {
        for (int number = 0; number < KEYS; number++) {
            assertThat(node.get("k" + number)).as("k%d", number).containsExactly(value);
        }
    }

    @Test
    void aClusterOfOneGrowsToThreeAndThenDoesWithoutItsFirstNode() {
        try (SimulatedCluster c = SimulatedCluster.of(Setup.of(1).withLateNodes(2))) {
            fill(c, "v");
            c.node("n2").start();
            c.node("n3").start();
            c.passUntil(() -> c.holdersOf("k0").size() == 3);
            c.settle();
            c.node("n1").kill();
            assertAll(c.node("n2"), "v");
        }
    }

    @Test
    void aNodeThatLeavesFirstHandsOverItsPartitions() {
        try (SimulatedCluster c = SimulatedCluster.of(Setup.of(3).withLateNodes(1))) {
            fill(c, "v");
            c.node("n4").start();
            c.passUntil(() -> c.holdersOf("k0").contains("n4"));
            c.awaitMoves();
            c.node("n1").leave();
            c.node("n2").kill();
            assertAll(c.node("n3"), "v");
        }
    }

    @Test
    void aPullMayEndAfterItsPeerHasDeparted() {
        AtomicBoolean holdsNextPull = new AtomicBoolean();
        CompletableFuture<Boolean> ends = new CompletableFuture<>();
        FaultHooks hooks = new FaultHooks() {
            @Override
            public Storage client(NodeId caller, NodeId node, Storage storage) {
                return new ForwardingStorage(storage) {
                    @Override
                    public CompletionStage<Outcome<Integer>> pull(
                            Requests.Pull request, Function<PullMessage, CompletionStage<?>> taker) {
                        return node.name().equals("n3") && holdsNextPull.getAndSet(false)
                                ? real.pull(request, taker).thenCombine(ends, (outcome, _) -> outcome)
                                : real.pull(request, taker);
                    }
                };
            }
        };
        try (SimulatedCluster c = SimulatedCluster.of(Setup.of(4).with(hooks))) {
            holdsNextPull.set(true);
            c.passUntil(() -> !holdsNextPull.get());
            c.node("n3").leave();
            c.pass(SimulatedCluster.SECOND);
            ends.complete(true);
        }
    }

    @Test
    void aLeavingNodeThatIsRestartedHandsOverWhatOnlyItHas() {
        try (SimulatedCluster c = SimulatedCluster.of(Setup.of(3).withLateNodes(1))) {
            c.node("n4").start();
            c.passUntil(() -> c.holdersOf("k").contains("n4"));
            c.awaitMoves();
            ScriptedNode leaving = c.node("n4");
            c.await(leaving.machine().endpoint().services().members().leaveForGood(false));
            c.cut("n4", "n1", "n2", "n3");
            leaving.at(ONE).put("k", "only here");
            leaving.kill();
            c.heal();
            c.pass(25 * SimulatedCluster.SECOND);
            assertThat(c.holdersOf("k")).contains("n4");

            leaving.start();
            c.passUntil(() -> leaving.machine().departure().isPresent());

            assertThat(c.node("n1").get("k")).containsExactly("only here");
        }
    }

    /** Leaves n4 cut off and leaving, with a write that only it has, after its partitions have moved. */
    private static ScriptedNode leaveAlone(SimulatedCluster c, Consumer<ScriptedNode> afterWrite) {
        ScriptedNode leaving = c.node("n4");
        leaving.start();
        c.passUntil(() -> c.holdersOf("k").contains("n4"));
        c.awaitMoves();
        for (ScriptedNode node : c.nodes()) {
            node.at(ALL).put("k", "old");
        }
        c.await(leaving.machine().endpoint().services().members().leaveForGood(false));
        c.pass(5 * SimulatedCluster.SECOND);
        c.cut("n4", "n1", "n2", "n3");
        leaving.at(ONE).put("k", "only here");
        afterWrite.accept(leaving);
        c.passUntil(() -> c.layout().heldBy(leaving.id()).isEmpty());
        return leaving;
    }

    /** The restarts leave actors to retire, of which the leaving node has events. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLeavingNodeThatIsAwayForLongStaysUntilItHasHandedOver(boolean isKilled) {
        try (SimulatedCluster c = SimulatedCluster.of(Setup.of(3).withLateNodes(1))) {
            ScriptedNode leaving = leaveAlone(c, isKilled ? ScriptedNode::kill : _ -> {});
            c.nodes().subList(0, 3).forEach(node -> node.restart(_ -> {}));
            c.pass(30 * SimulatedCluster.SECOND);
            c.heal();
            leaving.start();
            c.passUntil(() -> leaving.machine().departure().isPresent());

            assertThat(c.node("n1").get("k")).containsExactly("only here");
        }
    }

    @Test
    void aWriteAtAllNeedsAFormerReplicaThatStillAnswersReadsUntilItHasHandedOver() {
        try (SimulatedCluster c = SimulatedCluster.of(Setup.of(3).withLateNodes(1))) {
            ScriptedNode leaving = leaveAlone(c, _ -> {});
            assertThat(leaving.at(ONE).get("k")).contains("only here");
            assertThat(c.await(c.node("n1").at(ALL).beginPut("k", "missed")))
                    .isInstanceOfSatisfying(
                            Result.NotApplied.class,
                            refused -> assertThat(refused.failure().message()).contains("not n4"));
            c.node("n1").put("k", "at a quorum");
            c.heal();
            c.passUntil(() -> leaving.machine().departure().isPresent());
            c.node("n1").at(ALL).put("k", "new");
        }
    }

    @Test
    void aFormerReplicaThatKnowsTheMoveDoesNotHoldUpAWriteAtAll() {
        try (SimulatedCluster c = SimulatedCluster.of(Setup.of(3).withLateNodes(1))) {
            ScriptedNode leaving = c.node("n4");
            leaving.start();
            c.passUntil(() -> c.holdersOf("k").contains("n4"));
            c.awaitMoves();
            c.await(leaving.machine().endpoint().services().members().leaveForGood(false));
            c.passUntil(() -> c.nodes().stream()
                    .noneMatch(node -> node.agreed()
                            .layout()
                            .placementOf(c.partitionOf("k").number())
                            .isHeldBy(4)));
            assertThat(c.node("n1").at(ALL).put("k", "v").acknowledgedBy())
                    .hasSize(3)
                    .doesNotContain(leaving.id());
            assertThat(c.node("n1").agreed().member(leaving.id())).get().matches(RegisteredMember::isFallback);
        }
    }

    @Test
    void removingALeavingNodeGivesItsWritesUp() {
        try (SimulatedCluster c =
                SimulatedCluster.of(Setup.of(3).withLateNodes(1).withDataLoss())) {
            ScriptedNode leaving = leaveAlone(c, ScriptedNode::kill);
            c.node("n1").remove(leaving);
            c.passUntil(() -> leaving.machine().departure().isPresent());

            assertThat(c.node("n1").get("k")).containsExactly("old");
            c.node("n1").at(ALL).put("k", "new");
        }
    }

    @Test
    void aNodeThatLeavesWaitsForOthersThatAreDeadWhileClientsWrite() {
        try (SimulatedCluster c = SimulatedCluster.of(3)) {
            fill(c, "v");
            c.node("n3").kill();
            c.await(c.node("n2").machine().endpoint().services().members().leaveForGood(false));
            c.pass(40 * SimulatedCluster.SECOND);
            fill(c, "w");
            assertThat(c.holdersOf("k0")).hasSize(3);
            c.node("n3").start();
            c.passUntil(() -> c.node("n2").machine().departure().isPresent());
            assertAll(c.node("n3"), "w");
        }
    }

    /** The member with the smallest number proposes the steps of a move. */
    @Test
    void anotherMemberGoesOnWhenTheOneThatMovesPartitionsDies() {
        try (SimulatedCluster c = SimulatedCluster.of(Setup.of(4).withLateNodes(1))) {
            fill(c, "v");
            c.node("n5").start();
            c.passUntil(() -> c.holdersOf("k0").size() == 4);
            c.node("n1").kill();
            c.awaitMoves();
            assertAll(c.node("n2"), "v");
        }
    }

    @Test
    void aMoveToANodeThatIsRemovedIsGivenUp() {
        try (SimulatedCluster c = SimulatedCluster.of(Setup.of(3).withLateNodes(1))) {
            fill(c, "v");
            c.node("n4").start();
            c.passUntil(() -> c.holdersOf("k0").contains("n4"));
            c.node("n4").kill();
            fill(c, "w");
            c.node("n2").remove(c.node("n4"));
            c.passUntil(() -> !c.holdersOf("k0").contains("n4"));
            assertAll(c.node("n2"), "w");
        }
    }

    @Test
    void aNodeThatIsDeadForLongIsReplaced() {
        ReplicationSettings replacing = ReplicationSettings.DEFAULTS.with(
                new ReplicationSettings.Moves(SimulatedCluster.SECOND, true, 20 * SimulatedCluster.SECOND));
        try (SimulatedCluster c = SimulatedCluster.of(Setup.of(4).with(replacing))) {
            fill(c, "v");
            c.node("n4").kill();
            c.passUntil(() -> c.node("n4").machine().departure().isPresent());
            c.awaitMoves();
            c.node("n3").kill();
            assertAll(c.node("n2"), "v");
        }
    }

    /** Nobody else has it, and the partition has moved away when the node comes back. */
    @Test
    void whatOnlyAnIsolatedFormerReplicaAcceptedIsHandedOver() {
        writeAtAnIsolatedFormerReplica(FaultHooks.NONE);
    }

    @Test
    void aPlantedEarlyReleaseIsFound() {
        assertThatThrownBy(() -> writeAtAnIsolatedFormerReplica(MoveFaults.releasesEarly()))
                .hasStackTraceContaining("AcknowledgedWritesSurvive");
    }

    private static void writeAtAnIsolatedFormerReplica(FaultHooks hooks) {
        try (SimulatedCluster c =
                SimulatedCluster.of(Setup.of(3).withLateNodes(1).with(hooks))) {
            fill(c, "v");
            c.node("n4").start();
            c.passUntil(() -> c.holdersOf("k0").contains("n4"));
            String leaving = leaving(c.layout(), c.partitionOf("k0"));
            c.nodes().stream()
                    .filter(node -> !node.name().equals(leaving))
                    .forEach(node -> c.cut(leaving, node.name()));
            c.node(leaving).at(ONE).put("k0", "written alone");
            c.passUntil(() -> !c.holdersOf("k0").contains(leaving));
            // Until no replica pulls from it and the write is not on its way.
            c.pass(30 * SimulatedCluster.SECOND);
            c.heal();
            c.settle();
            c.assertEverywhere("k0", "written alone");
        }
    }

    /** Who holds the partition before the move alone. */
    private static String leaving(Layout layout, PartitionId partition) {
        List<NodeId> next = layout.named(layout.placementOf(partition).next());
        return layout.named(layout.placementOf(partition).current()).stream()
                .filter(node -> !next.contains(node))
                .map(NodeId::name)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aDeletedKeyStaysSoWhenItsPartitionMovesAwayAndBack() {
        try (SimulatedCluster c = SimulatedCluster.of(Setup.of(3).withLateNodes(1))) {
            fill(c, "v");
            c.node("n4").start();
            c.passUntil(() -> c.holdersOf("k0").contains("n4"));
            c.awaitMoves();
            for (int number = 0; number < KEYS; number++) {
                c.node("n2").delete("k" + number);
            }
            c.node("n4").leave();
            for (int number = 0; number < KEYS; number++) {
                c.assertEverywhere("k" + number);
            }
        }
    }
}
