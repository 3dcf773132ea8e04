package io.dotkv.simulation.scenario;

import static io.dotkv.replication.api.Consistency.ONE;
import static io.dotkv.replication.api.Consistency.QUORUM;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.cluster.admin.PlannedMoves;
import io.dotkv.cluster.api.layout.Placement.Phase;
import io.dotkv.cluster.api.state.MemberRole;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.Result;
import io.dotkv.simulation.HeldRegister;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.SimulatedCluster.Setup;
import io.dotkv.simulation.machine.SimulatedDisk;
import io.dotkv.storage.api.PartitionClock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The partition of a key moves from A, B and C to A, B and D. */
class ReplacedReplicaTest {
    private final HeldRegister register = new HeldRegister();
    private final SimulatedCluster cluster =
            SimulatedCluster.of(Setup.of(3).withLateNodes(1).with(register).withDataLoss());
    private final ScriptedNode a = cluster.node("n2");
    private final ScriptedNode b = cluster.node("n1");
    private final ScriptedNode c = cluster.node("n3");
    private final ScriptedNode d = cluster.node("n4");
    private final String key;
    private boolean isPlanted;

    ReplacedReplicaTest() {
        PlannedMoves plan = cluster.await(
                a.admin().plan(view -> PlannedMoves.withJoined(view, d.id(), new MemberRole("", 3, false), "")));
        key = IntStream.range(0, 100)
                .mapToObj(number -> "k" + number)
                .filter(each -> !plan.targets()
                        .getOrDefault(cluster.partitionOf(each), List.of(3))
                        .contains(3))
                .findFirst()
                .orElseThrow();
        a.put(key, "old");
    }

    @AfterEach
    void everythingHoldsAtRest() {
        register.release();
        if (!isPlanted) {
            cluster.close();
        }
    }

    private Phase phase() {
        return cluster.layout().placementOf(cluster.partitionOf(key)).phase();
    }

    private boolean votes(ScriptedNode node) {
        return node.machine()
                .clockOf(cluster.partitionOf(key))
                .filter(PartitionClock::voting)
                .isPresent();
    }

    private void untilDHasCopied() {
        register.holdSteps();
        d.start();
        cluster.passUntil(() -> votes(d));
        cluster.pass(2 * SECOND);
    }

    private void isolateC() {
        cluster.cut(c.name(), a.name(), b.name(), d.name());
    }

    @Test
    void aWriteUnderTheOldPlacementIsJudgedByTheNewOne() {
        register.freeze(a.name());
        d.start();
        cluster.passUntil(() -> phase() == Phase.LEAVING);
        cluster.cut(a.name(), b.name());
        CompletableFuture<Result<AppliedWrite>> write = a.at(QUORUM).beginPut(key, "new");
        cluster.pass(SECOND);
        assertThat(write).as("A and C alone do not acknowledge it").isNotDone();
        register.release();
        if (cluster.await(write) instanceof Result.Done<AppliedWrite>(AppliedWrite applied)) {
            assertThat(applied.acknowledgedBy()).contains(d.id());
        }
    }

    @Test
    void aPlantedReplicaThatAcceptsStalePlacementsIsFound() {
        isPlanted = true;
        register.acceptStalePlacements();
        c.restart(disk -> {});
        cluster.pass(30 * SECOND);
        assertThatThrownBy(this::aWriteUnderTheOldPlacementIsJudgedByTheNewOne)
                .hasMessageContaining("QuorumsIntersect");
    }

    @Test
    void aReaderWithAnOldPlacementWaitsForTheNewOne() {
        untilDHasCopied();
        isolateC();
        register.release();
        register.freeze(c.name());
        cluster.passUntil(() -> phase() == Phase.STABLE);
        cluster.heal();
        cluster.pass(5 * SECOND);
        cluster.cut(a.name(), b.name(), d.name());
        b.put(key, "new");
        assertThat(a.has(key)).isEqualTo(c.has(key)).containsExactly("old");
        CompletableFuture<Result<PlainValues>> read = c.at(QUORUM).beginRead(key);
        cluster.pass(SECOND);
        assertThat(read).isNotDone();
        register.release();
        assertThat(ScriptedNode.texts(cluster.await(read).orElseThrow())).containsExactly("new");
    }

    @Test
    void whatAMonotonicReadShowedAtTheOldReplicasStaysShownAtTheNewOnes() {
        untilDHasCopied();
        cluster.cut(b.name(), a.name(), c.name());
        cluster.cut(c.name(), d.name());
        c.at(ONE).put(key, "new");
        assertThat(d.has(key)).containsExactly("old");
        assertThat(a.at(QUORUM).monotonically().get(key)).containsExactly("new");
        assertThat(d.has(key)).containsExactly("new");
    }

    @Test
    void anIsolatedLeaverAcknowledgesNothingAndItsWritesNeverAppear() {
        isolateC();
        assertThat(cluster.await(c.at(QUORUM).beginPut(key, "at once"))).isInstanceOf(Result.Unknown.class);
        d.start();
        a.remove(c);
        cluster.pass(Soak.size(300, 7_200) * SECOND);
        assertThat(cluster.await(c.at(QUORUM).beginPut(key, "late"))).isInstanceOf(Result.NotApplied.class);
        cluster.heal();
        cluster.settle();
        assertThat(List.of(a, b, d))
                .allSatisfy(node -> assertThat(node.has(key)).containsExactly("old"));
    }

    @Test
    void aNewReplicaThatLosesItsDiskCopiesAgainBeforeItVotes() {
        untilDHasCopied();
        cluster.await(a.admin().controlMoves(moves -> moves.paused(true), false));
        d.restart(SimulatedDisk::lose);
        register.release();
        cluster.pass(20 * SECOND);
        assertThat(votes(d)).isFalse();
        assertThat(phase()).isEqualTo(Phase.JOINING);
        cluster.await(a.admin().controlMoves(moves -> moves.paused(false), false));
        cluster.awaitMoves();
        assertThat(d.has(key)).containsExactly("old");
    }

    @Test
    void anOldDiskBringsNoDeletedValueBackWhenThePartitionReturnsToIt() {
        cluster.pass(SECOND);
        SimulatedDisk.Copy old = c.machine().disk().copy();
        untilDHasCopied();
        register.release();
        cluster.settle();
        a.delete(key);
        c.restart(disk -> disk.putBack(old));
        d.leave();
        cluster.settle();
        assertThat(List.of(a, b, c))
                .allSatisfy(node -> assertThat(node.has(key)).isEmpty());
    }

    @Test
    void withoutTheRegisterRequestsContinueAndNothingAdvances() {
        untilDHasCopied();
        register.holdAll();
        a.restart(disk -> {});
        cluster.pass(40 * SECOND);
        assertThat(a.put(key, "new").dot().orElseThrow().actor().node())
                .as("who coordinates")
                .isNotEqualTo(2);
        assertThat(b.get(key)).containsExactly("new");
        assertThat(phase()).isEqualTo(Phase.JOINING);
    }

    @Test
    void aMoveIsAbortedAlsoWhenTheNewReplicasAnswerReads() {
        d.start();
        cluster.passUntil(() -> phase() == Phase.LEAVING);
        register.holdSteps();
        a.put(key, "new");
        cluster.await(b.admin().controlMoves(moves -> moves.paused(true), true));
        cluster.passUntil(() -> phase() == Phase.RETURNING);
        assertThat(cluster.await(b.admin().controlMoves(moves -> moves, true)).aborted())
                .isZero();
        register.release();
        cluster.passUntil(() -> phase() == Phase.STABLE);
        assertThat(cluster.holdersOf(key)).containsExactlyInAnyOrder("n1", "n2", "n3");
        assertThat(c.get(key)).containsExactly("new");
        cluster.await(b.admin().controlMoves(moves -> moves.paused(false), false));
    }

    @Test
    void aNewReplicaTellsWhichDonorItCannotReachAndCopiesFromTheOthers() {
        cluster.cut(d.name(), a.name());
        untilDHasCopied();
        assertThat(d.replication().admin().pulls())
                .filteredOn(peer -> peer.trouble().equals("its storage cannot be reached"))
                .extracting(peer -> peer.node())
                .containsExactly(a.id());
    }
}
