package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.replication.api.RegionLag;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.SimulatedCluster.Setup;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the nodes report of the lag from eu to us. */
@Tag("simulation")
class RegionLagTest {

    @Test
    void theLagGrowsWithTheOldestWriteInACutAndEndsWithIt() {
        try (SimulatedCluster c = SimulatedCluster.ofRegions("eu=3,us=3")) {
            assertIdle(c);
            c.region("us").cutOff();
            c.pass(6 * SECOND);

            assertThat(lagAt(c.node("eu2")).lagNanos()).hasValue(0);
            assertThat(lagAt(c.node("us2")).lagNanos().orElseThrow()).isBetween(6 * SECOND, 8 * SECOND);
            assertThat(c.node("us2").replication().links().incomingLagNanos().orElseThrow())
                    .isGreaterThan(6 * SECOND);
            assertThat(c.nodes()).noneMatch(node -> lagAt(node).isUp());

            c.node("eu3").locally().put("k", "v");
            long writtenNanos = c.nowNanos();
            assertNeverTooLow(c, writtenNanos, 6 * SECOND);
            assertThat(lagAt(c.node("eu1")).lagNanos().orElseThrow()).isBetween(5 * SECOND, 6100 * MILLI);

            c.heal();
            assertNeverTooLow(c, writtenNanos, 8 * SECOND);
            assertIdle(c);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 60_000})
    void aMachineThatSleepsHidesNoLag(int setBackMillis) {
        try (SimulatedCluster c = SimulatedCluster.ofRegions("eu=3,us=3")) {
            assertIdle(c);
            c.region("us").cutOff();
            c.node("eu1").locally().put("k", "v");
            long writtenNanos = c.nowNanos();
            c.node("eu1").sleep(4 * SECOND);
            c.node("us1").sleep(4 * SECOND);
            List.of("eu1", "us1").forEach(name -> c.node(name).machine().clock().jump(-setBackMillis));
            c.pass(4 * SECOND);
            assertNeverTooLow(c, writtenNanos, 4 * SECOND);

            c.heal();
            assertNeverTooLow(c, writtenNanos, 8 * SECOND);
            assertIdle(c);
        }
    }

    @Test
    void aSlowClockOfAnotherNodeHidesNoLag() {
        try (SimulatedCluster c = SimulatedCluster.ofRegions("eu=3,us=3")) {
            c.node("eu1").machine().clock().drift(-500);
            c.node("eu2").machine().clock().drift(500);
            c.region("us").cutOff();
            c.pass(10 * SECOND);
            c.node("eu2").locally().put("k", "v");

            long driftNanos = 100 * MILLI;
            assertNeverTooLow(c, c.nowNanos() + driftNanos, 30 * SECOND);

            c.heal();
            c.pass(8 * SECOND);
            assertIdle(c);
        }
    }

    @Test
    void aRestartForgetsNoLagAndThatOfAWholeRegionLeavesItUnknown() {
        try (SimulatedCluster c = SimulatedCluster.ofRegions("eu=3,us=3,ap=1")) {
            c.region("us").cutOff();
            c.node("eu1").locally().put("k", "v");
            long writtenNanos = c.nowNanos();
            c.node("eu1").kill();
            c.node("eu1").start();
            assertNeverTooLow(c, writtenNanos, 6 * SECOND);

            assertThat(lagAt(c.node("eu1")).lagNanos().orElseThrow()).isBetween(6 * SECOND, 8 * SECOND);

            c.region("ap").kill();
            c.region("eu").kill();
            c.region("eu").start();
            c.region("ap").start();
            c.pass(3 * SECOND);

            assertThat(lagAt(c.node("eu1")).lagNanos()).isEmpty();

            c.heal();
            // The nodes of us take a while to notice that its connections lead to processes that have ended.
            assertNeverTooLow(c, writtenNanos, 15 * SECOND);
            assertIdle(c);
        }
    }

    @Test
    void clocksBoundTheLagWhileAMemberIsDown() {
        try (SimulatedCluster c = SimulatedCluster.ofRegions("eu=3,us=3")) {
            c.node("eu1").kill();

            for (int write = 0; write < 60; write++) {
                c.node("eu2").locally().put("k", "v" + write);
                c.pass(250 * MILLI);
                assertThat(lagAt(c.node("us1")).atMostNanos().orElseThrow()).isLessThan(5 * SECOND);
            }
        }
    }

    @Test
    void whileARegionGetsFewerReplicasTheLagWaitsForAMajorityOfThoseThatStay() {
        try (SimulatedCluster c = SimulatedCluster.ofRegions("eu=3,us=3")) {
            c.setCounts("eu=3,us=2");
            c.passUntil(() -> c.layout().placementOf(c.partitionOf("k")).isMoving());
            Placement move = c.layout().placementOf(c.partitionOf("k"));
            c.region("us").nodes().stream()
                    .filter(node -> c.layout().named(move.next()).contains(node.id()))
                    .findFirst()
                    .orElseThrow()
                    .kill();
            c.pass(SECOND);
            c.node("eu1").locally().put("k", "v");
            long writtenNanos = c.nowNanos();
            c.pass(6 * SECOND);
            assertThat(c.layout().placementOf(c.partitionOf("k")).phase()).isEqualTo(Placement.Phase.JOINING);
            assertThat(lagAt(c.node("eu1")).atMostNanos().orElseThrow())
                    .isGreaterThanOrEqualTo(c.nowNanos() - writtenNanos);
        }
    }

    @Test
    void theUnconfirmedWritesOfAMemberStillCountAfterItsDeparture() {
        try (SimulatedCluster c =
                SimulatedCluster.of(Setup.ofRegions("eu=4,us=1").withNodesIn("eu", 5))) {
            assertIdle(c);
            c.region("us").cutOff();
            c.node("eu4").locally().put("k", "v");
            long writtenNanos = c.nowNanos();

            c.node("eu4").kill();
            c.pass(20 * SECOND);
            c.node("eu1").remove(c.node("eu4"));
            c.pass(5 * SECOND);

            assertThat(lagAt(c.node("eu1")).atMostNanos().orElseThrow())
                    .isGreaterThanOrEqualTo(c.nowNanos() - writtenNanos);
        }
    }

    @Test
    void theWritesOfARemovedNodeThatStartsAgainCount() {
        try (SimulatedCluster c =
                SimulatedCluster.of(Setup.ofRegions("eu=3,us=1").withNodesIn("eu", 4))) {
            ScriptedNode removed = c.node("eu4");
            String key = IntStream.range(0, 100)
                    .mapToObj(number -> "k" + number)
                    .filter(each -> !c.holdersOf(each).contains("eu4"))
                    .findFirst()
                    .orElseThrow();
            removed.stop();
            c.pass(20 * SECOND);
            c.node("eu1").remove(removed);
            c.awaitMoves();
            c.pass(5 * SECOND);
            c.region("us").cutOff();

            removed.start();
            c.pass(10 * MILLI);
            removed.locally().put(key, "v");
            long writtenNanos = c.nowNanos();
            removed.kill();
            c.pass(5 * SECOND);

            assertThat(lagAt(c.node("eu1")).atMostNanos().orElseThrow())
                    .isGreaterThanOrEqualTo(c.nowNanos() - writtenNanos);
        }
    }

    /** No node reports a bound below the age of the write of k, as long as no majority in us has it. */
    private static void assertNeverTooLow(SimulatedCluster c, long writtenNanos, long forNanos) {
        for (long endNanos = c.nowNanos() + forNanos; c.nowNanos() < endNanos; c.pass(100 * MILLI)) {
            long having = c.region("us").nodes().stream()
                    .filter(node -> !node.has("k").isEmpty())
                    .count();
            for (ScriptedNode node : having >= 2 ? List.<ScriptedNode>of() : c.nodes()) {
                assertThat(lagsAt(node))
                        .as("at %s", node.name())
                        .allMatch(lag -> lag.atMostNanos().orElse(Long.MAX_VALUE) >= c.nowNanos() - writtenNanos);
            }
        }
    }

    private static void assertIdle(SimulatedCluster c) {
        for (ScriptedNode node : c.nodes()) {
            assertThat(node.replication().admin().regionLags())
                    .as("at %s", node.name())
                    .isNotEmpty()
                    .allMatch(lag -> lag.isUp()
                            && lag.lagNanos().equals(OptionalLong.of(0))
                            && lag.atMostNanos().orElseThrow() < 1200 * MILLI);
        }
    }

    private static RegionLag lagAt(ScriptedNode node) {
        return lagsAt(node).getFirst();
    }

    /** Empty until the node knows its cluster. */
    private static List<RegionLag> lagsAt(ScriptedNode node) {
        return node.replication().admin().regionLags().stream()
                .filter(lag -> lag.from().equals("eu") && lag.to().equals("us"))
                .toList();
    }
}
