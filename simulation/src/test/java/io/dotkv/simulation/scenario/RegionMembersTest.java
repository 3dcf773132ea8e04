package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.SimulatedCluster.Setup;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes get a region, and are removed. */
@Tag("simulation")
class RegionMembersTest {

    @Test
    void regionsTurnOnAfterTheLastNodeWithoutOneIsRemoved() {
        try (SimulatedCluster c = SimulatedCluster.of(3)) {
            ScriptedNode n1 = c.node("n1");
            for (ScriptedNode node : List.of(n1, c.node("n2"))) {
                node.machine().placeIn("eu");
                node.restart(disk -> {});
            }
            c.passUntil(() -> n1.agreed().regions().byNode().size() == 2);
            c.node("n3").kill();
            c.pass(20 * SECOND);

            n1.remove(c.node("n3"));

            c.passUntil(() -> n1.agreed().regions().isOn());
            assertThat(n1.agreed().regions().replicas()).hasToString("eu=3");
        }
    }

    @Test
    void aRegionWithoutReplicasKeepsItsNodesWhileItIsCutOff() {
        ReplicationSettings replacing =
                ReplicationSettings.DEFAULTS.with(new ReplicationSettings.Moves(SECOND, true, 20 * SECOND));
        try (SimulatedCluster c =
                SimulatedCluster.of(Setup.ofRegions("eu=3").withNodesIn("us", 3).with(replacing))) {
            ScriptedNode eu1 = c.node("eu1");
            c.region("us").cutOff();
            c.pass(50 * SECOND);
            assertThat(eu1.agreed().departures()).isEmpty();

            c.heal();
            c.pass(10 * SECOND);
            c.node("us3").kill();
            c.passUntil(() -> eu1.agreed().members().size() == 5);
        }
    }
}
