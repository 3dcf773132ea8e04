package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Result;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.SimulatedCluster.Setup;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.machine.SimulatedDisk;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.engine.Engine;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Machines that sync each write lose power. */
class PowerLossTest {
    private static final int KEYS = 30;

    private static boolean votes(SimulatedCluster c, ScriptedNode node) {
        return c.await(node.machine().storage().call(new Requests.Clocks(Set.of())))
                        instanceof Outcome.Done<List<PartitionClock>>(List<PartitionClock> clocks)
                && clocks.stream().allMatch(PartitionClock::voting);
    }

    private static void losePower(ScriptedNode node) {
        node.kill();
        node.machine().disk().losePower();
    }

    /**
     * While the flag is set, the engine of n1 does not sync, so that a loss of power takes its tail without a trace.
     */
    private static FaultHooks withFragileTail(AtomicBoolean isFragile) {
        return new FaultHooks() {
            @Override
            public Engine engine(NodeId node, Engine real) {
                return (Engine) Proxy.newProxyInstance(
                        Engine.class.getClassLoader(), new Class<?>[] {Engine.class}, (_, called, arguments) -> {
                            if (isFragile.get()
                                    && node.name().equals("n1")
                                    && called.getName().equals("write")) {
                                arguments[1] = false;
                            }
                            return called.invoke(real, arguments);
                        });
            }
        };
    }

    @Test
    void aReplicaWhoseTailIsGoneWithoutATraceCatchesUpBeforeItVotes() {
        AtomicBoolean isFragile = new AtomicBoolean();
        try (SimulatedCluster c = SimulatedCluster.of(Setup.of(3).withDataLoss().with(withFragileTail(isFragile)))) {
            ScriptedNode n1 = c.node("n1");
            ScriptedNode n3 = c.node("n3");
            n3.kill();
            isFragile.set(true);
            for (int number = 0; number < KEYS; number++) {
                c.node("n2").put("k" + number, "v");
            }
            losePower(n1);
            isFragile.set(false);
            c.cut("n2", "n1", "n3");
            n1.start();
            n3.start();
            c.pass(10 * SECOND);
            // The next process still knows of the loss of power.
            n1.kill();
            n1.start();
            c.pass(10 * SECOND);

            String last = "k" + (KEYS - 1);
            assertThat(c.await(n3.at(Consistency.QUORUM).beginRead(last))).isInstanceOf(Result.NotApplied.class);
            c.heal();
            c.passUntil(() -> n1.machine().isWhole());
            assertThat(n1.at(Consistency.ONE).get(last)).containsExactly("v");
        }
    }

    @Test
    void aKilledProcessAndACleanStopKeepTheVote() {
        try (SimulatedCluster c = SimulatedCluster.of(3)) {
            ScriptedNode n1 = c.node("n1");
            c.node("n3").kill();
            n1.restart(_ -> {});
            assertThat(votes(c, n1)).isTrue();
            n1.stop();
            n1.restart(SimulatedDisk::losePower);
            assertThat(votes(c, n1)).isTrue();
        }
    }

    private static void assertAllVoteSoonAfterAllLostPower(Setup setup) {
        try (SimulatedCluster c = SimulatedCluster.of(setup)) {
            c.nodes().getFirst().put("k", "v");
            c.nodes().forEach(PowerLossTest::losePower);
            c.nodes().forEach(ScriptedNode::start);
            c.pass(10 * SECOND);

            assertThat(c.nodes()).allMatch(node -> votes(c, node));
            assertThat(c.nodes().getLast().get("k")).containsExactly("v");
        }
    }

    @Test
    void nodesThatAllLostPowerVoteAsSoonAsTheyHaveAskedEachOther() {
        assertAllVoteSoonAfterAllLostPower(Setup.of(1));
        assertAllVoteSoonAfterAllLostPower(Setup.of(3));
        assertAllVoteSoonAfterAllLostPower(Setup.ofRegions("eu=2,us=2"));
    }

    @Test
    void aMachineThatDoesNotComeBackIsNotWaitedForLong() {
        try (SimulatedCluster c = SimulatedCluster.of(3)) {
            c.node("n1").put("k", "v");
            c.nodes().forEach(PowerLossTest::losePower);
            c.node("n1").start();
            c.node("n2").start();
            c.pass(20 * SECOND);
            assertThat(votes(c, c.node("n1"))).isFalse();

            c.pass(20 * SECOND);
            assertThat(c.node("n1").get("k")).containsExactly("v");
        }
    }
}
