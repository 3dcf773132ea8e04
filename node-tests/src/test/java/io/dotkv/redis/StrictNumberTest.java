package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.launcher.RespClient;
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
}
