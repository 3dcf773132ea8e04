package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.launcher.RespClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/** Asks nodes with {@code --redis-cluster} what clients in cluster mode ask. */
final class ClusterProbes {

    private ClusterProbes() {}

    /** What libraries check when they connect. */
    static void checkGreeting(RunningNode node) {
        assertThat(ask(node, "HELLO")).contains("mode, cluster");
        assertThat(ask(node, "INFO")).contains("redis_mode:cluster", "cluster_enabled:1");
        assertThat(ask(node, "CLUSTER", "SLOTS")).startsWith("[[0, 16383, [127.0.0.1, ");
        assertThat(ask(node, "CLUSTER", "SHARDS")).startsWith("[[slots, [0, 16383], nodes, [[id, ");
        assertThat(ask(node, "COMMAND", "INFO", "publish")).contains("pubsub");
        assertThat(ask(node, "ASKING")).isEqualTo("OK");
    }

    /** Waits until these nodes list each other and no other node, and name the same primary. */
    static void awaitOnly(List<RunningNode> nodes) {
        List<String> ids = nodes.stream()
                .map(node -> ask(node, "CLUSTER", "MYID"))
                .sorted()
                .toList();
        Calls.await("cluster clients are told of " + nodes.size() + " nodes with one primary", () -> {
            List<List<String>> views =
                    nodes.stream().map(ClusterProbes::listedBy).toList();
            return views.stream()
                    .allMatch(view -> view.stream().sorted().toList().equals(ids)
                            && view.getFirst().equals(views.getFirst().getFirst()));
        });
    }

    /** The ids, with that of the primary first. */
    private static List<String> listedBy(RunningNode node) {
        return ask(node, "CLUSTER", "NODES")
                .lines()
                .map(line -> line.split(" ", 2)[0])
                .toList();
    }

    static void awaitRedirection(RunningNode cutOff) {
        Calls.await(
                cutOff.name() + " sends cluster clients on",
                () -> ask(cutOff, "GET", "123456789").startsWith("-MOVED 12739 127.0.0.1:"));
    }

    private static String ask(RunningNode node, Object... words) {
        try (RespClient client = node.connectRedis()) {
            return client.text(words);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
