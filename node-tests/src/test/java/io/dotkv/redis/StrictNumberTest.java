package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.testkit.Until;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.Run;
import java.io.UncheckedIOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class StrictNumberTest {
    @Test
    void aNewClusterServesBothNumbersAndHasItsCacheAsSoonAsItIsReady() {
        try (RedisNodes nodes = RedisNodes.start(
                        2,
                        "--redis-strict-database=15",
                        "--redis-maxmemory=1=2mb",
                        "--redis-maxmemory-policy=1=allkeys-lfu");
                RespClient client = nodes.client(1);
                RespClient listener = nodes.client(0)) {
            client.call("SELECT", 1);
            assertThat(client.text("MSETNX", "a", 1, "b", 2)).isEqualTo("1");
            client.call("CONFIG", "SET", "notify-keyspace-events", "Egx");
            listener.call("PSUBSCRIBE", "__keyevent@*");
            assertThat(client.text("MOVE", "a", 15)).isEqualTo("1");
            // A replica reports no expiry from before its first upkeep.
            client.call("PEXPIRE", "b", 3_000);
            assertThat(Stream.generate(listener::read).limit(4).toList().toString())
                    .contains("@15__:move_to, a", "@1__:move_from, a", "@1__:expired, b");
            client.call("SET", "c", 3);
            assertThat(client.text("MOVE", "c", 2)).isEqualTo("1");
            assertThat(Stream.generate(listener::read).limit(2).toList().toString())
                    .contains("@2__:move_to, c", "@1__:move_from, c");
            client.call("SELECT", 15);
            assertThat(client.text("KEYS", "*")).isEqualTo("[a]");
            assertThat(client.text("MSETNX", "a", 1, "b", 2)).startsWith("-CROSSSLOT");
            client.call("SELECT", 1);
            assertThat(client.text("INFO", "memory")).contains("maxmemory:2097152", "maxmemory_policy:allkeys-lfu");
            assertThat(client.text("CONFIG", "SET", "maxmemory-policy", "noeviction"))
                    .endsWith("change that option");
            assertThat(client.text("CONFIG", "SET", "maxmemory", "3mb")).isEqualTo("OK");
        }
    }

    @Test
    void oneCommandMakesDatabaseOneOrdinaryAndHidesNoKeyUnasked() {
        try (RedisNodes nodes = RedisNodes.start(2)) {
            String endpoint = "--endpoint=127.0.0.1:" + nodes.node(0).port();
            String remedy = "dotkv cluster database 1 --ordinary";
            assertThat(in(nodes, 1, "SET", "lock", "mine")).isEqualTo("OK");
            assertThat(in(nodes, 1, "MSETNX", "a", 1, "b", 2)).contains(remedy);
            assertThat(in(nodes, 1, "SET", "large", "x".repeat(2_000_000))).contains(remedy);
            assertThat(in(nodes, 1, "RPUSH", "large", "x".repeat(900_000), "y".repeat(900_000), "z".repeat(900_000)))
                    .contains(remedy);
            in(nodes, 14, "RPUSH", "queue", "job");

            assertThat(Run.of("cluster", "database", "1", "--ordinary", endpoint)
                            .err())
                    .contains("has keys");
            assertThat(Run.of("cluster", "database", "14", "--strict", endpoint).err())
                    .contains("has keys");
            assertThat(in(nodes, 1, "GET", "lock")).isEqualTo("mine");

            assertThat(Run.of("cluster", "database", "15", "--strict", endpoint).err())
                    .isEmpty();
            Until.isTrue(
                    "the other node follows", () -> in(nodes, 15, "GET", "lock").equals("mine"));
            assertThat(in(nodes, 1, "MSETNX", "a", 1, "b", 2)).isEqualTo("1");

            assertThat(Run.of("cluster", "database", "15", "--ordinary", "--hide-keys", endpoint)
                            .err())
                    .isEmpty();
            Until.isTrue(
                    "the key is hidden", () -> in(nodes, 15, "EXISTS", "lock").equals("0"));
        }
    }

    private static String in(RedisNodes nodes, int database, Object... words) {
        try (RespClient client = nodes.client(1)) {
            client.call("SELECT", database);
            try {
                return client.text(words);
            } catch (UncheckedIOException closedByTheMove) {
                return "";
            }
        }
    }
}
