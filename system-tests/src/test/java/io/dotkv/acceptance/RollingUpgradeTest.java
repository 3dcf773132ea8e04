package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.Run;
import io.dotkv.proto.storage.v1.DescribeRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * A cluster of the last release is upgraded node by node, as {@code docs/operate/upgrade.md} says, while the clients of
 * the drill work through all nodes. {@code make test} builds that release, and names its start script in the property.
 */
@Tag("acceptance")
@Order(2)
@EnabledIfSystemProperty(named = "dotkv.release", matches = ".+")
final class RollingUpgradeTest {
    private final String release =
            Path.of(System.getProperty("dotkv.release")).toAbsolutePath().toString();

    @Test
    void everyWorkloadKeepsItsPromisesWhileTheNodesAreUpgraded() throws IOException {
        long seed = Long.getLong("dotkv.seed", System.nanoTime());
        System.out.println("The upgrade has -Ddotkv.seed=" + seed);
        Random random = new Random(seed);
        try (RunningCluster cluster =
                new RunningCluster(3, node -> ofRelease(node).withRedis().start(), "--partitions", "16")) {
            Faults faults = new Faults(cluster.nodes(), random);
            List<Workload> workloads = DrillTest.workloads(faults, seed);
            try (Clients clients = new Clients(workloads, random)) {
                clients.awaitProgress();
                for (RunningNode node : cluster.nodes()) {
                    assertThat(node.stop()).isZero();
                    clients.awaitProgress();
                    node.through().start().awaitServing();
                    awaitWhole(cluster);
                    assertStatusTellsFormats(cluster);
                    assertNewDatabasesWaitForTheLastNode(
                            node, node.equals(cluster.nodes().getLast()));
                    clients.awaitProgress();
                }
            }
            workloads.forEach(Workload::check);
            Calls.command(cluster.endpoints(), "cluster", "converge", "--wait");
            assertThat(JsonFacts.VALUES.of(Calls.command(cluster.endpoints(), "scrub", "-o", "json")))
                    .contains("[0].damagedRows = 0", "[0].differences = 0");
        }
    }

    private static void assertNewDatabasesWaitForTheLastNode(RunningNode upgraded, boolean isLast) throws IOException {
        try (RespClient client = upgraded.connectRedis()) {
            if (isLast) {
                Calls.await("database 2 opens", () -> client.text("SELECT", 2).equals("OK"));
                assertThat(client.text("SET", "new", "v")).isEqualTo("OK");
            } else {
                assertThat(client.text("SELECT", 2))
                        .startsWith("-ERR Database 2")
                        .contains("finish the upgrade");
            }
        }
    }

    /** The shell replaces the start script of this version with that of the release. */
    private RunningNode ofRelease(RunningNode node) {
        return node.through("bash", "-c", "shift && exec \"$0\" \"$@\"", release);
    }

    /** Each node coordinates writes, whichever version the acceptors of the register run. */
    private static void awaitWhole(RunningCluster cluster) {
        Calls.await(
                "the cluster is whole",
                () -> Run.of("cluster", "status", "--require", "whole", "-e", cluster.endpoints())
                                        .exitCode()
                                == 0
                        && cluster.nodes().stream()
                                .allMatch(node -> node.storage()
                                                .describe(DescribeRequest.getDefaultInstance())
                                                .getBoot()
                                        > 0));
    }

    private static void assertStatusTellsFormats(RunningCluster cluster) {
        long formats = cluster.nodes().stream()
                .map(node -> node.storage()
                        .describe(DescribeRequest.getDefaultInstance())
                        .getFormat())
                .distinct()
                .count();
        assertThat(Calls.command(cluster.endpoints(), "cluster", "status", "-o", "json"))
                .contains("\"mixed\":" + (formats > 1));
    }
}
