package io.dotkv.cluster.local;

import static io.dotkv.cluster.local.Figures.DEFAULTS;
import static io.dotkv.cluster.local.Figures.FULL;
import static io.dotkv.cluster.local.Figures.quantile;
import static io.dotkv.cluster.local.Figures.say;
import static io.dotkv.cluster.local.Figures.spread;
import static io.dotkv.cluster.local.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The figures of {@code docs/performance.md} about how things grow with the number of nodes. It goes up to 100
 * of them, {@code -Ddotkv.figures=full} up to 1,000.
 */
@Tag("simulation")
@Tag("soak")
class FiguresOfSizeTest {
    @Test
    void aChangeIsKnownToAllInATimeThatGrowsWithTheLogarithmOfTheirNumber() {
        double[] bars = {1, 3, 6};
        int index = 0;
        for (int count : sizes()) {
            SimulatedCluster cluster = SimulatedCluster.large(count, 3, DEFAULTS);
            List<Double> seconds = new ArrayList<>();
            for (int round = 0; round < (FULL ? 40 : 5); round++) {
                SimulatedNode node = cluster.node(cluster.random().nextInt(count));
                int boot = 1 + round;
                node.cluster().recordBoot(boot);
                seconds.add(cluster.untilEvery(
                        SECOND / 100,
                        "all know the boot",
                        20,
                        () -> cluster.up().stream()
                                .allMatch(other -> other.recordOf(node).boot() == boot)));
                cluster.run(FULL ? 5 : 2);
            }
            double median = quantile(seconds, 0.5);
            say("%4d nodes, a change known to all: %s  %s", count, spread(seconds), "#".repeat((int) (median * 20)));
            assertThat(median).isLessThan(bars[index++]);
        }
    }

    /* Bytes and tasks are the same on every machine; the seconds are those of this one. */
    @Test
    void aNodeAtRestSendsAndDoesTheSameHoweverManyThereAreAndManyFitIntoTheHeap() {
        List<Rest> rests = Stream.concat(Stream.of(3), sizes().stream())
                .map(FiguresOfSizeTest::restOf)
                .toList();
        for (List<Double> rates : List.of(
                rests.stream().map(Rest::sentBytes).toList(),
                rests.stream().map(Rest::tasks).toList())) {
            assertThat(Collections.max(rates)).isLessThan(2 * Collections.min(rates));
        }
        say("%4d nodes: %d KB of heap each", sizes().getLast(), rests.getLast().heapBytes() >> 10);
        assertThat(rests.getLast().heapBytes()).isLessThan(600 << 10);
    }

    /** Of one node; what it sends and does is per second. */
    private record Rest(double sentBytes, double tasks, long heapBytes) {}

    private static Rest restOf(int count) {
        long heapBefore = usedBytes();
        SimulatedCluster cluster = SimulatedCluster.large(count, 4, DEFAULTS);
        cluster.run(30);
        long heapBytes = (usedBytes() - heapBefore) / count;
        double seconds = (FULL ? 120_000.0 : 2_000.0) / count;
        long tasksBefore = cluster.time().tasksRun();
        long start = System.nanoTime();
        cluster.network().count();
        cluster.run(seconds);
        double realSeconds = (System.nanoTime() - start) / (double) SECOND;
        double tasks = (cluster.time().tasksRun() - tasksBefore) / seconds / count;
        double clusterRate = cluster.network().clusterBytes() / seconds / count;
        double gossipRate = cluster.network().gossipBytes() / seconds / count;
        say(
                "%4d nodes at rest, per node and second: %.1f bytes by the cluster and %.1f by the gossip layer, %.1f"
                        + " tasks; %.1f simulated seconds per second",
                count, clusterRate, gossipRate, tasks, seconds / realSeconds);
        assertThat(cluster.up()).hasSize(count);
        return new Rest(clusterRate + gossipRate, tasks, heapBytes);
    }

    private static long usedBytes() {
        Runtime runtime = Runtime.getRuntime();
        // The serial collector leaves up to a twentieth of the heap uncompacted, except in every fourth collection.
        long used = Long.MAX_VALUE;
        for (int collection = 0; collection < 4; collection++) {
            System.gc();
            used = Math.min(used, runtime.totalMemory() - runtime.freeMemory());
        }
        return used;
    }

    private static List<Integer> sizes() {
        return FULL ? List.of(10, 100, 1_000) : List.of(10, 100);
    }
}
