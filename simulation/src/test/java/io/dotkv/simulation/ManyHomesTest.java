package io.dotkv.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Multiset;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.testkit.Soak;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Commands cost the same in clusters of any size, and the nodes share them. The long form adds 30 and 100 nodes. */
@Tag("simulation")
class ManyHomesTest {
    private static final int COMMANDS_PER_NODE = 1_000;
    private static final double TOLERANCE = 1.3;

    /** A takeover waits for the lease that was renewed last, and leases are renewed at this interval. */
    private static final long POLL_MILLIS = 250;

    /** The shares are those of the busiest node, against the mean. */
    private record Figures(
            double messages, double messageShare, double homeShare, long takeoverMillis, double laterHomeShare) {}

    @Test
    void moreNodesShareTheCommandsAndAddNothingToTheirCost() {
        // Three nodes have one home, so their shares are not judged.
        Figures three = measure(3);
        List<Figures> larger = (Soak.IS_ON ? Stream.of(10, 30, 100) : Stream.of(10))
                .map(ManyHomesTest::measure)
                .toList();

        assertThat(larger).allSatisfy(many -> {
            assertThat(many.messages).isLessThan(TOLERANCE * three.messages);
            assertThat(many.takeoverMillis).isLessThan(three.takeoverMillis + POLL_MILLIS);
            assertThat(List.of(many.messageShare, many.homeShare, many.laterHomeShare))
                    .allMatch(share -> share <= TOLERANCE);
        });
    }

    /** A command needs a call to each of two replicas, and their answers. News by themselves would double that. */
    @Test
    void theNewsOfCommitsTravelWithBatchesThatHaveUnevenGaps() {
        int commands = 10 * COMMANDS_PER_NODE;
        try (LoadedCluster cluster = new LoadedCluster(10, 256)) {
            assertThat(cluster.messagesOfShuffled(commands).size()).isLessThan(5 * commands);
        }
    }

    private static Figures measure(int nodes) {
        int partitions = nodes <= 25 ? 256 : 1_024;
        try (LoadedCluster cluster = new LoadedCluster(nodes, partitions)) {
            cluster.runLightly(1);
            Multiset<NodeId> homes = cluster.homes();
            Multiset<String> messages = cluster.messagesOf(nodes * COMMANDS_PER_NODE);
            NodeId busiest = Collections.max(homes, Comparator.comparingInt(homes::count));
            long takeoverMillis = cluster.takeOverFrom(busiest);
            cluster.runLightly(10);
            assertThat(cluster.homes()).doesNotContain(busiest);
            cluster.bringBack(busiest);
            cluster.runLightly(25);

            Figures figures = new Figures(
                    (double) messages.size() / nodes / COMMANDS_PER_NODE,
                    shareOf(messages, nodes),
                    shareOf(homes, nodes),
                    takeoverMillis,
                    shareOf(cluster.homes(), nodes));
            System.out.printf(Locale.ROOT, "%d nodes, %d partitions: %s%n", nodes, partitions, figures);
            if (nodes > 3) {
                assertThat(cluster.homes().count(busiest))
                        .as("homes that have returned")
                        .isEqualTo(homes.count(busiest));
            }
            return figures;
        }
    }

    private static double shareOf(Multiset<?> work, int nodes) {
        return (double) work.entrySet().stream()
                        .mapToInt(Multiset.Entry::getCount)
                        .max()
                        .orElseThrow()
                * nodes
                / work.size();
    }
}
