package io.dotkv.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.testkit.Ports;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.Run;
import io.dotkv.launcher.node.EmbeddedNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator learns of real nodes with one replica of each partition, so that a second node is growth. */
@Tag("integration")
class GrowthAdviceTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir
    Path folder;

    private EmbeddedNode start(String name, String... more) throws IOException {
        List<String> options = new ArrayList<>(List.of(more));
        options.addAll(List.of(
                "--listen=127.0.0.1:" + Ports.free(1),
                "--redis=127.0.0.1:0",
                "--name=" + name,
                "--data=" + folder.resolve(name)));
        options.addAll(List.of(
                "--replicas=1",
                "--partitions=4",
                "--rebalance-after=100ms",
                "--partition-by=2=database,3=key",
                "--default-deadline-ms=30000"));
        return EmbeddedNode.start(options, UnaryOperator.identity());
    }

    private static RespClient clientOf(EmbeddedNode node, String... members) {
        Until.isTrue(
                PATIENCE,
                "the node serves",
                () -> node.isReadyWith(Set.of(members)).toCompletableFuture().join());
        return RespClient.to(node.redisPort());
    }

    private static String cluster(EmbeddedNode node, String... words) {
        return Run.of(Stream.concat(
                                Stream.of("cluster"),
                                Stream.concat(Stream.of(words), Stream.of("-e", "127.0.0.1:" + node.port())))
                        .toArray(String[]::new))
                .out();
    }

    private static void awaitStatus(EmbeddedNode node, String text) {
        Until.isTrue(PATIENCE, text, () -> cluster(node, "status").contains(text));
    }

    private static void transact(RespClient redis, int database, String verb, String... keys) {
        redis.call("SELECT", database);
        redis.call("MULTI");
        Stream.of(keys).forEach(key -> redis.call(verb, key));
        assertThat(redis.call("EXEC")).isInstanceOf(List.class);
    }

    @Test
    void databasesWhoseProgramsSpanPartitionsAreNamedBeforeAndAfterAJoin() throws IOException {
        try (EmbeddedNode n1 = start("n1");
                RespClient redis = clientOf(n1, "n1")) {
            transact(redis, 2, "INCR", "a", "b");
            transact(redis, 3, "INCR", "{a}1", "{a}2");
            transact(redis, 4, "INCR", "{a}1", "{a}2");
            transact(redis, 4, "GET", "a", "b");
            redis.call("SELECT", 5);
            redis.call("MSET", "a", 1, "b", 2);
            redis.call("EVAL", "redis.call('incr', 'a')", 0);
            redis.call("SELECT", 0);
            redis.call("EVAL", "redis.call('incr', KEYS[1]); redis.call('incr', 'b')", 1, "a");

            awaitStatus(n1, "scripts or transactions of the databases 0, 3 span partitions.");
            assertThat(cluster(n1, "plan", "--join", "n2"))
                    .contains("Database 0", "N=database", "Database 3", "N=slot", "Safe");
            assertThat(cluster(n1, "status", "-ojson")).contains("BEFORE_GROWTH", "\"whole\":true");

            try (EmbeddedNode n2 = start("n2", "--seeds=127.0.0.1:" + n1.port(), "--expect=1");
                    RespClient second = clientOf(n2, "n1", "n2")) {
                awaitStatus(n2, "Database 0 runs scripts or transactions over several slots. The cluster has more");
                Until.isTrue(
                        PATIENCE,
                        "each node counts the databases that only one has",
                        () -> Stream.of(redis, second)
                                .map(each -> each.text("INFO", "keyspace"))
                                .allMatch(info -> info.contains("db2:keys=2,") && info.contains("db4:keys=2,")));
            }
        }
    }

    @Test
    void theStatusNamesAPartitionThatHasGrownFarBeyondTheOthers() throws IOException {
        try (EmbeddedNode n1 = start("n1", "--compression=none");
                RespClient redis = clientOf(n1, "n1")) {
            redis.call("SELECT", 2);
            // RocksDB cannot tell to which partition larger values belong.
            String value = "v".repeat(8_000);
            for (int first = 0; first < 12_000; first += 100) {
                IntStream.range(first, first + 100).forEach(key -> redis.send("SET", "k" + key, value));
                assertThat(Stream.generate(redis::reply).limit(100)).containsOnly(Reply.OK);
            }

            awaitStatus(n1, "It holds all of database 2.");
        }
    }
}
