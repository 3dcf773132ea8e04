package io.dotkv.simulation;

import static io.dotkv.replication.api.Consistency.ALL;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.Place;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.simulation.SimulatedCluster.Setup;
import io.dotkv.simulation.invariant.data.QuorumReadsSeeAcknowledgedWrites;
import io.dotkv.simulation.invariant.data.QuorumsIntersect;
import io.dotkv.simulation.invariant.data.WritesCountOnce;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.machine.SimulatedEngine;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Faults of an engine's recovery that peers make up for in most random runs. Here all nodes restart together. */
@Tag("simulation")
class PlantedEngineFaultsTest {
    private static final Step COUNT = new Step(new Place(List.of(), DataType.COUNTER), new TypeChange.Increase(1));

    @Test
    void aFilterThatIsNotRestoredIsFound() {
        assertThatThrownBy(() -> run(EngineFaults.doesNotRestoreTheFilter()))
                .hasMessageContaining(WritesCountOnce.class.getSimpleName());
    }

    @Test
    void anOldFrameThatIsAcceptedIsFound() {
        assertThatThrownBy(() -> run(EngineFaults.acceptsAnOldFrame("outdated")))
                .hasMessageContaining(QuorumReadsSeeAcknowledgedWrites.class.getSimpleName());
    }

    @Test
    void withoutThemAllHolds() {
        run(FaultHooks.NONE);
    }

    @Test
    void aLostTailThatPassesForATornEndIsFound() {
        assertThatThrownBy(() -> loseTails(EngineFaults.forgetsHowLongItsJournalWas()))
                .hasMessageContaining(QuorumsIntersect.class.getSimpleName());
    }

    @Test
    void aReplicaThatHasLostTheTailOfItsJournalDoesNotVote() {
        loseTails(FaultHooks.NONE);
    }

    /** Of the two replicas that have the writes, one loses them and the other is away. */
    private static void loseTails(FaultHooks fault) {
        try (SimulatedCluster c = SimulatedCluster.of(
                Setup.of(3).withDataLoss().with(SimulatedEngine.JOURNAL).with(fault))) {
            c.node("n2").kill();
            IntStream.range(0, 8).forEach(number -> c.node("n1").put("k" + number, "v"));
            c.node("n3").kill();
            c.node("n1").kill();
            IntStream.range(0, 8).forEach(_ -> c.node("n1").machine().disk().loseJournalTail());
            c.node("n1").start();
            c.node("n2").start();
            // Longer than a replica waits that knows only of a loss of power.
            c.pass(45 * SimulatedCluster.SECOND);
            c.node("n3").start();
            c.pass(5 * SimulatedCluster.SECOND);
            c.settle();
            IntStream.range(0, 8).forEach(number -> c.assertEverywhere("k" + number, "v"));
        }
    }

    /** The invariants judge it. */
    private static void run(FaultHooks fault) {
        try (SimulatedCluster c =
                SimulatedCluster.of(Setup.of(3).with(SimulatedEngine.JOURNAL).with(fault))) {
            ScriptedClient client = c.node("n1").at(ALL);
            client.as("retried").update("count", COUNT);
            client.put("k", "outdated");
            restartAll(c);
            client.as("retried").update("count", COUNT);
            client.put("k", "new");
            restartAll(c);
            client.get("k");
        }
    }

    private static void restartAll(SimulatedCluster c) {
        c.nodes().forEach(ScriptedNode::kill);
        c.nodes().forEach(ScriptedNode::start);
        c.awaitReady();
        c.pass(SimulatedCluster.SECOND);
    }
}
