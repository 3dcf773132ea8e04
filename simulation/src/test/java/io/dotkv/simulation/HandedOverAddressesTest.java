package io.dotkv.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Result;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes restart at each other's addresses, as containers do. */
@Tag("simulation")
class HandedOverAddressesTest {
    @Test
    void aNodeAtTheAddressOfAnotherCountsOnce() {
        try (SimulatedCluster c = SimulatedCluster.of(3)) {
            c.node("n3").at(Consistency.ALL).put("k", "old");
            c.node("n1").kill();
            c.node("n2").kill();
            swap(c, "n1", "n2");
            c.node("n2").start();
            c.awaitReady();
            c.node("n2").put("k", "two of three");

            c.node("n3").kill();
            c.pass(10 * SimulatedCluster.SECOND);

            assertThat(c.await(c.node("n2").at(Consistency.QUORUM).beginPut("k", "alone")))
                    .isNotInstanceOf(Result.Done.class);
        }
    }

    @Test
    void aClusterComesTogetherWhenAllNodesHaveChangedPlaces() {
        try (SimulatedCluster c = SimulatedCluster.of(3)) {
            c.node("n3").at(Consistency.ALL).put("k", "v");
            c.nodes().forEach(ScriptedNode::kill);
            swap(c, "n1", "n2");
            swap(c, "n2", "n3");

            c.nodes().forEach(ScriptedNode::start);
            c.settle();

            assertThat(c.node("n1").at(Consistency.ALL).get("k")).containsExactly("v");
        }
    }

    private static void swap(SimulatedCluster c, String one, String other) {
        c.world()
                .network()
                .swapAddresses(
                        c.node(one).machine().host(), c.node(other).machine().host());
    }
}
