package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.RedisSlots;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.Run;
import io.dotkv.launcher.node.EmbeddedNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The port of {@code --redis-shards} on whole nodes. */
@Tag("integration")
final class ShardPortTest {

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String PORT = "--redis-shards=127.0.0.1:0";

    @Test
    void theFirstPortInClusterModeLeadsToTheShardPorts() {
        try (RedisNodes nodes = RedisNodes.start(1, PORT, "--redis-cluster")) {
            Until.isTrue(
                    PATIENCE,
                    "the node lists its slots",
                    () -> call(nodes.node(0).shardPort(), "CLUSTER", "SLOTS") instanceof List);

            assertThat(call(nodes.node(0).redisPort(), "CLUSTER", "NODES"))
                    .asString()
                    .contains(":" + nodes.node(0).shardPort() + "@");
        }
    }

    @Test
    void aClientThatFollowsTheSlotsHasNoCommandPassedOn() {
        try (RedisNodes nodes = RedisNodes.start(4, PORT, "--partition-by=0=slot")) {
            awaitShards(nodes, 4, 4);
            Until.isTrue(PATIENCE, "the homes are at rest", () -> {
                List<String> before = atAll(nodes, 4, "CLUSTER", "INFO");
                return writesBySlot(nodes)
                        && atAll(nodes, 4, "DBSIZE").stream()
                                        .mapToInt(Integer::parseInt)
                                        .sum()
                                == 40
                        && atAll(nodes, 4, "GET", "7:key").stream()
                                        .filter(reply -> reply.startsWith("-MOVED"))
                                        .count()
                                == 3
                        && atAll(nodes, 4, "CLUSTER", "INFO").equals(before);
            });

            int first = nodes.node(0).redisPort();
            assertThat(call(first, "DBSIZE")).isEqualTo(40L);
            assertThat(call(first, "CLUSTER", "SLOTS")).asString().contains("cluster support disabled");
            Object[] spanning = Stream.concat(Stream.of("EXISTS"), keys()).toArray();
            assertThat(atAll(nodes, 4, spanning)).containsOnly("40");
            assertThat(atAll(nodes, 4, "CLUSTER", "INFO"))
                    .allMatch(info -> info.matches("(?s).*dotkv_passed_on:[1-9].*"));

            assertThatTheNodesAddUp(nodes);
            assertThatFunctionsChangeOnceAtEachNode(nodes);
            assertThatOldNodeRedisSeesOneShard(nodes);

            nodes.node(3).close();
            awaitShards(nodes, 3, 3);
            Until.isTrue(PATIENCE, "the other nodes take all slots", () -> writesBySlot(nodes));
        }
    }

    private static void assertThatTheNodesAddUp(RedisNodes nodes) {
        int slot = RedisSlots.of("7:key".getBytes(StandardCharsets.UTF_8));
        assertThat(atAll(nodes, 4, "CLUSTER", "COUNTKEYSINSLOT", slot)).containsExactlyInAnyOrder("1", "0", "0", "0");
        assertThat(atAll(nodes, 4, "CLUSTER", "GETKEYSINSLOT", slot, 9)).containsOnly("[7:key]", "[]");
        assertThat(atAll(nodes, 4, "CLUSTER", "GETKEYSINSLOT", slot, 0)).containsOnly("[]");
        assertThat(atAll(nodes, 4, "CLUSTER", "COUNTKEYSINSLOT", RedisSlots.COUNT))
                .containsOnly("-ERR Invalid slot");
        assertThat(atAll(nodes, 4, "CLUSTER", "MYSHARDID")).doesNotHaveDuplicates();
        try (RespClient subscriber = RespClient.to(nodes.node(1).shardPort())) {
            subscriber.call("SUBSCRIBE", "news");
            assertThat(atAll(nodes, 4, "PUBSUB", "NUMSUB", "news"))
                    .containsExactly("[news, 0]", "[news, 1]", "[news, 0]", "[news, 0]");
            assertThat(atAll(nodes, 4, "PUBSUB", "CHANNELS")).containsExactly("[]", "[news]", "[]", "[]");
        }
        Until.isTrue(
                PATIENCE,
                "the estimates of INFO add up",
                () -> atAll(nodes, 4, "INFO", "keyspace").stream()
                                .flatMap(info -> Pattern.compile("keys=(\\d+)")
                                        .matcher(info)
                                        .results())
                                .mapToInt(keys -> Integer.parseInt(keys.group(1)))
                                .sum()
                        == 40);
    }

    private static void assertThatFunctionsChangeOnceAtEachNode(RedisNodes nodes) {
        String code = "#!lua name=shop\nredis.register_function('seven', function() return 7 end)";
        assertThat(atAll(nodes, 4, "FUNCTION", "DELETE", "shop")).containsOnly("-ERR Library not found");
        assertThat(atAll(nodes, 4, "FUNCTION", "LOAD", code)).containsOnly("shop");
        assertThat(atAll(nodes, 4, "FUNCTION", "LOAD", code)).containsOnly("-ERR Library 'shop' already exists");
        assertThat(atAll(nodes, 4, "FUNCTION", "DELETE", "shop")).containsOnly("OK");
        assertThat(atAll(nodes, 4, "FUNCTION", "DELETE", "shop")).containsOnly("-ERR Library not found");
    }

    private static void assertThatOldNodeRedisSeesOneShard(RedisNodes nodes) {
        try (RespClient client = RespClient.to(nodes.node(2).shardPort())) {
            client.call("CLIENT", "SETINFO", "LIB-NAME", "node-redis");
            client.call("CLIENT", "SETINFO", "LIB-VER", "1.6.1");

            assertThat((List<?>) client.call("CLUSTER", "SLOTS")).hasSize(1);
            assertThat(client.call("DBSIZE")).isEqualTo(40L);
            assertThat(keys().map(key -> client.text("GET", key))).containsOnly("v");
        }
    }

    @ParameterizedTest
    @CsvSource({"key, 0", "database, 3"})
    void withAnotherRuleThereIsOneShard(String rule, int redirecting) {
        try (RedisNodes nodes = RedisNodes.start(4, PORT, "--partition-by=0=" + rule)) {
            awaitShards(nodes, 4, 1);
            Until.isTrue(
                    PATIENCE,
                    "only a home is named",
                    () -> atAll(nodes, 4, "SET", "k", "v").stream()
                                    .filter("OK"::equals)
                                    .count()
                            == 4 - redirecting);

            assertThat(atAll(nodes, 4, "INFO")).allMatch(info -> info.contains("redis_mode:cluster"));
            Run refused = Run.of(
                    "import",
                    "redis://127.0.0.1:" + nodes.node(0).shardPort(),
                    "-e",
                    "127.0.0.1:" + nodes.node(0).port());
            assertThat(refused.err()).contains("--redis-shards");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--name=n, needs --redis",
        "--redis=127.0.0.1:7, another port",
        "--redis=127.0.0.1:0 --redis-shards-advertise=*:1, clients can reach"
    })
    void wrongOptionsAreRefused(String options, String why) {
        List<String> all = List.of(("--redis-shards=127.0.0.1:7 " + options).split(" ", -1));

        assertThatThrownBy(() -> EmbeddedNode.start(all, UnaryOperator.identity()))
                .hasMessageContaining(why);
    }

    private static Stream<String> keys() {
        return IntStream.range(0, 40).mapToObj(number -> number + ":key");
    }

    private static boolean writesBySlot(RedisNodes nodes) {
        NavigableMap<Long, Long> ports = new TreeMap<>();
        if (!(call(nodes.node(0).shardPort(), "CLUSTER", "SLOTS") instanceof List<?> runs)) {
            return false;
        }
        for (Object each : runs) {
            List<?> run = (List<?>) each;
            ports.put((Long) run.getFirst(), (Long) ((List<?>) run.get(2)).get(1));
        }
        return keys().allMatch(key -> {
            long slot = RedisSlots.of(key.getBytes(StandardCharsets.UTF_8));
            return "OK"
                    .equals(call(
                            Objects.requireNonNull(ports.floorEntry(slot))
                                    .getValue()
                                    .intValue(),
                            "SET",
                            key,
                            "v"));
        });
    }

    private static void awaitShards(RedisNodes nodes, int count, int primaries) {
        String expected = "cluster_known_nodes:" + count + "\r\ncluster_size:" + primaries;
        Until.isTrue(
                PATIENCE,
                "all nodes list the same shards",
                () -> atAll(nodes, count, "CLUSTER", "INFO").stream().allMatch(info -> info.contains(expected))
                        && Set.copyOf(atAll(nodes, count, "CLUSTER", "SHARDS")).size() == 1);
    }

    private static List<String> atAll(RedisNodes nodes, int count, Object... words) {
        return IntStream.range(0, count)
                .mapToObj(node -> String.valueOf(call(nodes.node(node).shardPort(), words)))
                .toList();
    }

    private static @Nullable Object call(int port, Object... words) {
        try (RespClient client = RespClient.to(port)) {
            return client.call(words);
        }
    }
}
