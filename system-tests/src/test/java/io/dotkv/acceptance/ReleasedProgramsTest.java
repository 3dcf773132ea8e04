package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.launcher.RespClient;
import io.dotkv.proto.storage.v1.CallHomeRequest;
import io.dotkv.proto.storage.v1.CallHomeResponse;
import io.dotkv.proto.storage.v1.DescribeRequest;
import io.dotkv.proto.storage.v1.ListUnreplicated;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A script and a transaction have each run twice in a cluster of 1.3.0. The first runs were acknowledged. The
 * second ones were tentative at the home n1 when all nodes were killed.
 */
@Tag("acceptance")
final class ReleasedProgramsTest {
    private final int seed = RunningNode.freePort();

    @TempDir
    private Path folder = Path.of("");

    @Test
    void eachTentativeProgramReachesAllReplicasWhole() throws IOException {
        Release.sixth().unpack("tentative.tar.gz", folder);
        try (RunningNode home = opened("n1", seed);
                RunningNode second = opened("n2", RunningNode.freePort());
                RunningNode third = opened("n3", RunningNode.freePort())) {
            List.of(home, second, third).forEach(RunningNode::awaitServing);
            Calls.await("both are replicated", () -> hasReplicatedAll(home));
            home.command("cluster", "converge", "--wait", "--timeout", "3m");

            assertWholeAndWritable(second);
            home.command("cluster", "converge", "--wait", "--timeout", "3m");
            assertThat(home.command("dump", "--local"))
                    .isEqualTo(second.command("dump", "--local"))
                    .isEqualTo(third.command("dump", "--local"));
        }
    }

    private RunningNode opened(String name, int port) {
        return new RunningNode(name, port, folder, "--seeds", "localhost:" + seed, "--expect", "3", "--accept-copy")
                .withRedis()
                .startInThisJvm();
    }

    private static void assertWholeAndWritable(RunningNode node) throws IOException {
        try (RespClient client = node.connectRedis()) {
            assertThat(RedisRetries.read(client, "GET", "ids") + " "
                            + RedisRetries.read(client, "LRANGE", "jobs", 0, -1))
                    .isEqualTo("2 [1, 2]");
            assertThat(RedisRetries.read(client, "GET", "ann") + " "
                            + RedisRetries.read(client, "HGET", "accounts", "ben"))
                    .isEqualTo("86 14");
            Calls.await(
                    "their keys take writes",
                    () -> client.text("MSET", "ids", 9, "ann", 9).equals("OK"));
        }
    }

    /** Whether a storage has committed no program that a second replica is not known to have. */
    private static boolean hasReplicatedAll(RunningNode node) {
        var storage = node.storage();
        CallHomeResponse answer = storage.callHome(CallHomeRequest.newBuilder()
                .setPlacement(
                        storage.describe(DescribeRequest.getDefaultInstance()).getPlacement())
                .setListUnreplicated(ListUnreplicated.getDefaultInstance())
                .build());
        return answer.hasUnreplicated() && answer.getUnreplicated().getProgramsCount() == 0;
    }
}
