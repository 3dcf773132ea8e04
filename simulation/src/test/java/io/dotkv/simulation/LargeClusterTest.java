package io.dotkv.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.register.format.RegisterFormat;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.simulation.SimulatedCluster.Setup;
import io.dotkv.simulation.machine.SimulatedNode;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The cost of joins and leaves, and of an idle node, in clusters of whole nodes with about 200 replicas each.
 * {@code -Ddotkv.large.nodes=1000} makes the figures of {@code docs/performance.md}.
 */
@Tag("simulation")
@Tag("soak")
class LargeClusterTest {
    private static final int IDLE_SECONDS = 10;

    @Test
    void theMessagesOfAnIdleNodeDependOnItsPartitionsAndNotOnTheSizeOfTheCluster() {
        int nodes = Integer.getInteger("dotkv.large.nodes", Soak.size(16, 32));
        double small = measure(8, 1);
        assertThat(measure(nodes, nodes > 100 ? 10 : 1)).isLessThan(2 * small);
    }

    /** Lets so many nodes join together, and leave again; the messages for each node and second before that. */
    private static double measure(int nodes, int joining) {
        int partitions = 64 * Integer.highestOneBit(2 * nodes - 1);

        World world = new World(
                1,
                new SeededRandom(1),
                Setup.of(nodes).withLateNodes(joining).profile(partitions),
                RunOptions.defaults());
        world.founders().forEach(SimulatedNode::start);
        until(world, () -> WorldDriver.haveSettled(world.founders()));
        double messages = idleMessages(world, nodes);
        System.out.printf(
                Locale.ROOT,
                "%d nodes, %d partitions: %.1f messages per idle node and second, %.1f MB per node%n",
                nodes,
                partitions,
                messages,
                usedHeap() / 1e6 / nodes);
        change(world, joining + " join", nodes + joining, SimulatedNode::release);
        change(world, joining + " leave", nodes, node -> {
            node.withhold();
            var _ = node.endpoint().services().members().leaveForGood(false);
        });
        double scattered = idleMessages(world, nodes);
        System.out.printf(Locale.ROOT, "  afterwards: %.1f messages per idle node and second%n", scattered);
        // Moves give a node more peers: at most two for each replica, each with a pull and its answer in 10 seconds.
        assertThat(scattered).isLessThan(messages + 3.0 * partitions / nodes * 2 * 2 / 10);
        return messages;
    }

    private static double idleMessages(World world, int nodes) {
        world.time().runFor(IDLE_SECONDS * World.SECOND);
        long events = world.trace().events();
        world.time().runFor(IDLE_SECONDS * World.SECOND);
        return (double) (world.trace().events() - events) / nodes / IDLE_SECONDS;
    }

    private static void change(World world, String what, int members, Consumer<SimulatedNode> change) {
        ClusterState before = world.agreed().orElseThrow();
        long beganNanos = world.time().monotonicNanos();
        world.lateNodes().forEach(change);
        until(
                world,
                () -> world.agreed()
                                .filter(state -> state.members().size() == members
                                        && state.layout().version()
                                                > before.layout().version())
                                .isPresent()
                        && world.arePartitionsPlaced());
        ClusterState after = world.agreed().orElseThrow();
        System.out.printf(
                Locale.ROOT,
                "  %s: %d s, %d partitions moved in %d steps, %d changes of the register, which has %d bytes%n",
                what,
                (world.time().monotonicNanos() - beganNanos) / World.SECOND,
                after.layout()
                        .which(placement ->
                                placement.version() > before.layout().version())
                        .size(),
                after.layout().version() - before.layout().version(),
                after.version() - before.version(),
                RegisterFormat.encode(after).length);
    }

    private static void until(World world, BooleanSupplier condition) {
        for (int seconds = 0; !condition.getAsBoolean(); seconds++) {
            assertThat(world.invariants().violations()).isEmpty();
            assertThat(seconds).isLessThan(600);
            world.time().runFor(World.SECOND);
        }
    }

    private static long usedHeap() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
