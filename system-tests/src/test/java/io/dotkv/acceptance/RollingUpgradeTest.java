package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.launcher.Run;
import io.dotkv.proto.storage.v1.DescribeRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/**
 * A cluster of the last release is upgraded node by node, as {@code docs/operate/upgrade.md} says, while the clients of
 * the drill work through all nodes. {@code make test} builds that release, and names its start script in the property.
 */
@Tag("acceptance")
@Nodes(6)
@Order(2)
@EnabledIf("hasReleaseOrMustHave")
final class RollingUpgradeTest {
    private static final String RELEASE = System.getProperty("dotkv.release", "");

    /** A copy without the history of git cannot build the release. In CI, that is a failure. */
    static boolean hasReleaseOrMustHave() {
        return !RELEASE.isEmpty() || !System.getenv().getOrDefault("CI", "").isEmpty();
    }

    @Test
    void everyWorkloadKeepsItsPromisesWhileTheNodesAreUpgraded() throws IOException {
        assertThat(RELEASE).as("the start script of the last release").isNotEmpty();
        long seed = Program.SEED;
        System.out.println("The upgrade has -Ddotkv.seed=" + seed);
        Random random = new Random(seed);
        try (RunningCluster cluster = new RunningCluster(
                Integer.getInteger("dotkv.upgrade.nodes", 3),
                node -> node.ofRelease(RELEASE)
                        .withRedis()
                        .withDefaultDeadline()
                        .with("--redis-redeliver")
                        .start(),
                "--partitions",
                "16")) {
            Faults faults = new Faults(cluster.nodes(), random);
            List<Workload> workloads = new ArrayList<>(DrillTest.workloads(faults, seed));
            workloads.add(new PoppedJobs(faults));
            workloads.add(new DrawnTickets(faults));
            JobsInDatabases jobs = new JobsInDatabases(cluster.nodes());

            try (Clients clients = new Clients(workloads, random)) {
                clients.awaitProgress();
                jobs.workThroughEachNode();
                for (RunningNode node : cluster.nodes()) {
                    assertThat(node.stop()).isZero();
                    clients.awaitProgress();
                    node.through().start().awaitServing();
                    awaitWhole(cluster);
                    assertStatusTellsFormats(cluster);
                    jobs.workThroughEachNode();
                    clients.awaitProgress();
                }
            }
            workloads.forEach(Workload::check);
            Calls.command(cluster.endpoints(), "cluster", "converge", "--wait", "--timeout", "3m");
            assertThat(JsonFacts.VALUES.of(Calls.command(cluster.endpoints(), "scrub", "-o", "json")))
                    .contains("[0].damagedRows = 0", "[0].differences = 0");
        }
    }

    /** Each node coordinates writes, whichever version the acceptors of the register run. */
    static void awaitWhole(RunningCluster cluster) {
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
