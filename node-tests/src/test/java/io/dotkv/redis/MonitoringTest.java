package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.testkit.Until;
import io.dotkv.launcher.RespClient;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What monitors and sentinel clients ask of three nodes. */
@Tag("integration")
final class MonitoringTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final RedisNodes nodes = RedisNodes.shared();
    private final RespClient client = nodes.client(0);
    private final RespClient other = nodes.client(1);

    @AfterEach
    void disconnect() {
        client.close();
        other.close();
    }

    @Test
    void infoCountsCommandsHitsAndErrorsAlsoInScriptsAndTransactions() {
        client.call("CONFIG", "RESETSTAT");
        client.call("SET", "counted", "x");
        client.call("MGET", "counted", "uncounted");
        client.call("EVAL", "return redis.call('get', KEYS[1])", 1, "counted");
        client.call("MULTI");
        client.call("GET", "uncounted");
        client.call("LPOP", "counted");
        client.call("EXEC");
        client.call("GET");

        assertThat(client.text("INFO", "all"))
                .contains("keyspace_hits:2\r", "keyspace_misses:2\r", "errorstat_WRONGTYPE:count=1\r")
                .containsPattern("cmdstat_get:calls=2,.*rejected_calls=1,")
                .containsPattern("total_net_input_bytes:[1-9]")
                .containsPattern("total_net_output_bytes:[1-9]");
        assertThat(client.text("INFO")).doesNotContain("cmdstat_");
        assertThat(client.text("LATENCY", "HISTOGRAM", "get")).startsWith("[get, [calls, 2, histogram_usec, [");
    }

    @Test
    void infoEstimatesTheKeysOfEachDatabase() {
        other.call("SELECT", 1);
        other.call("SET", "estimated", 1);
        other.call("SELECT", 11);
        other.call("FLUSHDB");
        other.call("MSET", "a", 1, "b", 2, "c", 3);
        other.call("EXPIRE", "a", 1_000);
        other.call("DEL", "b");

        Until.isTrue(
                PATIENCE,
                "the keys are counted",
                () -> client.text("INFO", "keyspace").matches("(?s).*db1:keys=.*db11:keys=2,expires=1,avg_ttl=9.*"));
        other.call("FLUSHDB");
    }

    @Test
    void theSlowLogHasScriptsAndTheirCommandsButNoPasswords() {
        client.call("CONFIG", "SET", "slowlog-log-slower-than", 0);
        client.call("AUTH", "ada", "secret");
        client.call("EVAL", "redis.call('set', KEYS[1], ARGV[1])", 1, "slow", "x".repeat(130));
        String log = client.text("SLOWLOG", "GET", 3);
        client.call("CONFIG", "SET", "slowlog-log-slower-than", 10_000);

        assertThat(log)
                .containsSubsequence(
                        "[EVAL, ", "[set, slow, x", "... (2 more bytes)]", "[AUTH, (redacted), (redacted)]");
        assertThat(client.text("CONFIG", "SET", "slowlog-max-len", 1_025)).contains("between 0 and 1024");
    }

    @Test
    void aLongCommandIsASpike() {
        client.call("CONFIG", "SET", "latency-monitor-threshold", 1);
        client.call("EVAL", "for i = 1, 5000 do redis.sha1hex(tostring(i)) end", 1, "spike");
        client.call("CONFIG", "SET", "latency-monitor-threshold", 0);

        assertThat(client.text("LATENCY", "LATEST")).startsWith("[[command, ");
        assertThat(client.call("LATENCY", "RESET")).isEqualTo(1L);
        assertThat(client.text("LATENCY", "HISTORY", "command")).isEqualTo("[]");
    }

    @Test
    void aMonitorSeesTheCommandsOfOtherNodes() {
        assertThat(client.call("MONITOR")).isEqualTo("OK");
        other.call("HELLO", 2, "AUTH", "default", "secret");
        other.call("EVAL", "return redis.call('get', KEYS[1])", 1, "a\"\n\1");

        assertThat(client.read())
                .asString()
                .contains("[0 127.0.0.1:", "\"HELLO\" \"2\"")
                .doesNotContain("secret");
        assertThat(client.read()).asString().contains("\"EVAL\"");
        assertThat(client.read()).asString().endsWith("[0 lua] \"get\" \"a\\\"\\n\\x01\"");
        assertThat(client.call("RESET")).isEqualTo("RESET");
        assertThat(client.call("PING")).isEqualTo("PONG");
    }

    @Test
    void allNodesNameTheHomeAsTheMasterAndKnowTheOtherSentinels() {
        Until.isTrue(PATIENCE, "both nodes name the home", () -> {
            assertThat(client.text("INFO", "server")).containsPattern("dotkv_cluster:\\w+");
            String home = client.text("INFO", "replication").replaceAll("(?s).*dotkv_home:n(\\d).*", "$1");
            String master =
                    "[127.0.0.1, " + nodes.node(Integer.parseInt(home) - 1).redisPort() + "]";
            return client.text("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "any").equals(master)
                    && other.text("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "any").equals(master);
        });
        Until.isTrue(
                PATIENCE,
                "both others are known",
                () -> client.text("SENTINEL", "MASTERS")
                                .matches(".*name, mymaster, .*flags, master, .*num-other-sentinels, 2,.*")
                        && client.text("SENTINEL", "SENTINELS", "any")
                                .contains("port, " + nodes.node(2).redisPort()));
    }

    /** The two handshakes of StackExchange.Redis. */
    @Test
    void theModeIsSentinelOnlyForAConnectionThatUsesTheNodeAsNothingElse() {
        client.call("HELLO", 3, "SETNAME", "app");
        assertThat(client.text("INFO", "server")).contains("redis_mode:standalone");
        client.call("SENTINEL", "MASTERS");
        assertThat(client.text("INFO", "replication")).contains("role:master");
        assertThat(client.text("INFO", "server")).contains("redis_mode:sentinel", "server_mode:sentinel");

        other.call("CLIENT", "SETNAME", "app");
        other.call("SENTINEL", "MASTERS");
        assertThat(other.text("INFO", "server")).contains("redis_mode:standalone", "server_mode:standalone");
    }
}
