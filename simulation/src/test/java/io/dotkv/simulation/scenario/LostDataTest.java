package io.dotkv.simulation.scenario;

import static io.dotkv.replication.api.Consistency.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.machine.SimulatedDisk;
import io.dotkv.storage.local.StorageSettings;
import io.dotkv.storage.local.StorageSettings.Durability;
import org.junit.jupiter.api.Test;

/** Nodes whose disks lose what they were told to keep, one at a time. */
class LostDataTest {
    private static final SimulatedCluster.Setup LOSSY =
            SimulatedCluster.Setup.of(3).withDataLoss();

    @Test
    void aNodeWithAnEmptyDiskFetchesEverythingBeforeItsAnswersCount() {
        try (SimulatedCluster c = SimulatedCluster.of(LOSSY)) {
            for (int number = 0; number < 20; number++) {
                c.node("n1").put("k" + number, "v");
            }
            c.node("n1").restart(SimulatedDisk::lose);
            c.pass(SimulatedCluster.SECOND);
            c.node("n2").kill();
            for (int number = 0; number < 20; number++) {
                assertThat(c.node("n1").get("k" + number)).containsExactly("v");
            }
        }
    }

    @Test
    void anOldCopyOfADiskBringsNoDeletedValueBack() {
        try (SimulatedCluster c = SimulatedCluster.of(LOSSY)) {
            ScriptedNode old = c.node("n3");
            c.node("n1").at(ALL).put("k", "v");
            SimulatedDisk.Copy copy = old.machine().disk().copy();
            c.node("n1").delete("k");
            old.restart(disk -> disk.putBack(copy));
            assertThat(old.get("k")).isEmpty();
            c.settle();
            c.assertEverywhere("k");
        }
    }

    @Test
    void whatWasAcknowledgedBeforeItWasSyncedSurvivesALossOfPower() {
        var periodic = StorageSettings.defaults(Durability.PERIODIC, 2);
        try (SimulatedCluster c = SimulatedCluster.of(LOSSY.with(periodic))) {
            for (int number = 0; number < 20; number++) {
                c.node("n1").put("k" + number, "v");
            }
            c.node("n1").restart(SimulatedDisk::losePower);
            for (int number = 0; number < 20; number++) {
                assertThat(c.node("n1").get("k" + number)).containsExactly("v");
            }
        }
    }

    /** That the clocks keep no earlier boot of a node is one of the invariants. */
    @Test
    void nodesThatRestartAgainAndAgainLeaveNoTraceInTheClocks() {
        try (SimulatedCluster c = SimulatedCluster.of(3)) {
            for (int round = 0; round < 5; round++) {
                for (ScriptedNode node : c.nodes()) {
                    node.put("k", "round " + round);
                    node.restart(disk -> {});
                }
            }
            c.settle();
            c.assertEverywhere("k", "round 4");
        }
    }
}
