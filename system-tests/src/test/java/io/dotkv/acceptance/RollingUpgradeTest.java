package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Feature;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.Run;
import io.dotkv.proto.storage.v1.DescribeRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/**
 * A cluster of the last release is upgraded node by node, as {@code docs/operate/upgrade.md} says, while the clients of
 * the drill work through all nodes. {@code make test} builds that release, and names its start script in the property.
 * The property may also name an earlier release, from 1.0.0 on.
 */
@Tag("acceptance")
@Order(2)
@EnabledIf("hasReleaseOrMustHave")
final class RollingUpgradeTest {
    private static final String RELEASE = System.getProperty("dotkv.release", "");

    /** The release is built beside the tests. */
    private static final Duration BUILD_TIME = Duration.ofMinutes(10);

    /** A copy without the history of git cannot build the release. In CI, that is a failure. */
    static boolean hasReleaseOrMustHave() {
        return !RELEASE.isEmpty() || !System.getenv().getOrDefault("CI", "").isEmpty();
    }

    @Test
    void everyWorkloadKeepsItsPromisesWhileTheNodesAreUpgraded() throws IOException {
        assertThat(RELEASE).as("the start script of the last release").isNotEmpty();
        Calls.await(BUILD_TIME, "the build of " + RELEASE, () -> Files.isRegularFile(Path.of(RELEASE)));
        long seed = Long.getLong("dotkv.seed", System.nanoTime());
        System.out.println("The upgrade has -Ddotkv.seed=" + seed);
        Random random = new Random(seed);
        try (RunningCluster cluster =
                new RunningCluster(3, node -> ofRelease(node).withRedis().start(), "--partitions", "16")) {
            Faults faults = new Faults(cluster.nodes(), random);
            // Only nodes that do not rank the attempts of a write are an excuse for a second attempt that stays.
            OlderNodes older = new OlderNodes(
                    Feature.RANKED_ATTEMPTS.isIn(formatOf(cluster.node(1)))
                            ? 0
                            : cluster.nodes().size());
            List<Workload> workloads = DrillTest.workloads(faults, seed, older);
            JobsInDatabases jobs = new JobsInDatabases(cluster.nodes());
            boolean hasFamilies = Feature.REDIS_FAMILIES.isIn(formatOf(cluster.node(1)));
            try (Clients clients = new Clients(workloads, random)) {
                clients.awaitProgress();
                if (hasFamilies) {
                    jobs.workThroughEachNode();
                }
                for (RunningNode node : cluster.nodes()) {
                    older.stop(() -> assertThat(node.stop()).isZero());
                    clients.awaitProgress();
                    node.through().start().awaitServing();
                    awaitWhole(cluster);
                    assertStatusTellsFormats(cluster);
                    older.oneIsUpgraded();
                    if (hasFamilies || !older.exist()) {
                        jobs.workThroughEachNode();
                    } else {
                        assertFurtherDatabasesAreRefused(node);
                    }
                    clients.awaitProgress();
                }
            }
            workloads.forEach(Workload::check);
            Calls.command(cluster.endpoints(), "cluster", "converge", "--wait", "--timeout", "3m");
            assertThat(JsonFacts.VALUES.of(Calls.command(cluster.endpoints(), "scrub", "-o", "json")))
                    .contains("[0].damagedRows = 0", "[0].differences = 0");
        }
    }

    private static void assertFurtherDatabasesAreRefused(RunningNode upgraded) throws IOException {
        try (RespClient client = upgraded.connectRedis()) {
            assertThat(client.text("SELECT", 2)).startsWith("-ERR Database 2").contains("finish the upgrade");
        }
    }

    /** The shell replaces the start script of this version with that of the release. */
    private static RunningNode ofRelease(RunningNode node) {
        return node.through(
                "bash",
                "-c",
                "shift && exec \"$0\" \"$@\"",
                Path.of(RELEASE).toAbsolutePath().toString());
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

    private static int formatOf(RunningNode node) {
        return node.storage().describe(DescribeRequest.getDefaultInstance()).getFormat();
    }

    private static void assertStatusTellsFormats(RunningCluster cluster) {
        long formats = cluster.nodes().stream()
                .map(RollingUpgradeTest::formatOf)
                .distinct()
                .count();
        assertThat(Calls.command(cluster.endpoints(), "cluster", "status", "-o", "json"))
                .contains("\"mixed\":" + (formats > 1));
    }
}
