package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.replication.api.Consistency;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.SimulatedCluster.Setup;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the levels wait for in a cluster with regions. */
@Tag("simulation")
class RegionLevelsTest {
    @Test
    void aLocalWriteWaitsForNoOtherRegionAndGoesOnInACut() {
        try (SimulatedCluster c = SimulatedCluster.ofRegions("eu=3,us=3")) {
            long beganNanos = c.nowNanos();
            c.node("us1").locally().put("near", "v");
            assertThat(c.nowNanos() - beganNanos).isLessThan(40 * MILLI);
            c.node("us1").at(Consistency.EACH_QUORUM).put("far", "v");
            assertThat(c.nowNanos() - beganNanos).isGreaterThan(80 * MILLI);

            c.region("us").cutOff();
            c.node("us1").locally().put("k", "us");
            c.node("eu1").locally().put("k", "eu");
            assertThat(c.node("us2").locally().get("k")).containsExactly("us");
            assertThat(c.node("eu2").locally().get("far")).containsExactly("v");
            c.heal();
            c.settle();
            c.assertEverywhere("k", "eu", "us");
        }
    }

    @Test
    void aNewRegionGetsTheLocalWritesOfTheFirst() {
        try (SimulatedCluster c = SimulatedCluster.of(Setup.ofRegions("eu=3").withLateRegion("us", 2))) {
            c.node("eu1").locally().put("k", "v");
            c.region("us").start();
            c.setCounts("us=2");
            c.awaitMoves();
            assertThat(c.node("us1").has("k")).containsExactly("v");
        }
    }
}
