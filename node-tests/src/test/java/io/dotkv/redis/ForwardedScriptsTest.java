package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.launcher.RespClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test runs at two of three nodes, of which at least one is not the home. A client cannot tell them apart. */
@Tag("integration")
final class ForwardedScriptsTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final RedisNodes nodes = RedisNodes.shared();

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    @SuppressWarnings("deprecation") // The protocol names scripts by their SHA-1.
    void onlyTheNodeOfAClientKeepsItsScripts(int node) {
        String text = "return redis.call('incr', KEYS[1]) -- at " + node;
        String sha = Hashing.sha1().hashString(text, StandardCharsets.UTF_8).toString();
        String key = "travel:cached:" + node;
        try (RespClient client = nodes.client(node);
                RespClient other = nodes.client(1 - node)) {
            assertThat(client.call("EVAL", text, 1, key)).isEqualTo(1L);
            assertThat(client.call("EVALSHA", sha, 1, key)).isEqualTo(2L);
            client.call("MULTI");
            client.call("EVALSHA", sha, 1, key);
            assertThat(client.call("EXEC")).isEqualTo(List.of(3L));

            assertThat(other.text("EVALSHA", sha, 1, key)).startsWith("-NOSCRIPT");
            client.call("SCRIPT", "FLUSH");
            assertThat(client.text("EVALSHA", sha, 1, key)).startsWith("-NOSCRIPT");
        }
    }

    /** ioredis sends the text of a script once, and from then on its SHA-1, also within one pipeline. */
    @Test
    void aPipelineThatIntroducesItsScriptRunsAtTheHome() {
        // The home can move during a try.
        Until.isTrue(
                PATIENCE,
                "one node has run the pipelines of two",
                () -> Stream.of(0, 1).flatMap(this::hostsOfNewScript).distinct().count() == 1);
    }

    @SuppressWarnings("deprecation") // The protocol names scripts by their SHA-1.
    private Stream<String> hostsOfNewScript(int node) {
        String text = "return redis.call('info', 'server'):match('run_id:%w+') -- " + UUID.randomUUID();
        String sha = Hashing.sha1().hashString(text, StandardCharsets.UTF_8).toString();
        try (RespClient client = nodes.client(node)) {
            client.write("EVAL \"" + text + "\" 1 travel:new\r\n" + ("EVALSHA " + sha + " 1 travel:new\r\n").repeat(2));
            List<String> hosts =
                    Stream.generate(client::read).limit(3).map(String::valueOf).toList();
            assertThat(hosts).allMatch(host -> host.startsWith("run_id:"));
            return hosts.stream();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aScriptThatMeetsALimitIsUndone(int node) {
        String text =
                "redis.call('rpop', KEYS[1]) local t = {} while true do t[#t + 1] = string.rep('x', 65536) .. #t end";
        String key = "travel:limited:" + node;
        try (RespClient client = nodes.client(node)) {
            client.call("RPUSH", key, "job");

            assertThat(client.text("EVAL", text, 1, key)).startsWith("-OOM the script");
            assertThat(client.call("LLEN", key)).isEqualTo(1L);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aScriptThatScansMeetsEachKeyOnceWhileItChangesThem(int node) {
        String text = """
                for i = 101, 140 do redis.call('set', ARGV[1] .. i, 0) end
                for i = 1, 10 do redis.call('del', ARGV[1] .. i) end
                local cursor, sum = '0', 0
                repeat
                  local page = redis.call('scan', cursor, 'match', ARGV[1] .. '*', 'count', 7)
                  for _, key in ipairs(page[2]) do sum = sum + redis.call('incr', key) end
                  cursor = page[1]
                until cursor == '0'
                return sum""";
        String prefix = "travel:scanned:" + node + ":";
        try (RespClient client = nodes.client(node)) {
            client.call("EVAL", "for i = 1, 100 do redis.call('set', ARGV[1] .. i, 0) end", 0, prefix);

            assertThat(client.call("EVAL", text, 0, prefix)).isEqualTo(130L);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void eachScriptOfAPipelineTakesEffectOnceAndInOrder(int node) {
        List<String> endings = List.of("", "", "error('own')", "redis.call('dbsize')", "", "string.rep('x', 2^30)", "");
        try (RespClient client = nodes.client(node)) {
            client.write(endings.stream()
                    .map(ending -> "EVAL \"local n = redis.call('incr', KEYS[1]) %s return n\" 1 travel:piped:%d\r\n"
                            .formatted(ending, node))
                    .collect(Collectors.joining()));

            assertThat(Stream.generate(client::read)
                            .limit(endings.size())
                            .map(reply -> reply instanceof Long count ? count : -1L))
                    .containsExactly(1L, 2L, -1L, 4L, 5L, -1L, 6L);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aFunctionBehindAScriptIsKilledAsAFunction(int node) {
        try (RespClient client = nodes.client(node);
                RespClient killer = nodes.client(node)) {
            client.call(
                    "FUNCTION",
                    "LOAD",
                    "REPLACE",
                    "#!lua name=piped\nredis.register_function('piped', function() while true do end end)");
            client.write("EVAL \"return 1\" 1 travel:mixed\r\nFCALL piped 1 travel:mixed\r\n");
            assertThat(client.read()).isEqualTo(1L);
            Until.isTrue(
                    PATIENCE,
                    "the function is killed",
                    () -> killer.text("FUNCTION", "KILL").equals("OK"));

            assertThat(client.read()).asString().contains("FUNCTION KILL");
            client.call("FUNCTION", "DELETE", "piped");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aScriptIsKilledThroughTheNodeOfItsClient(int node) {
        try (RespClient client = nodes.client(node);
                RespClient killer = nodes.client(node);
                RespClient other = nodes.client(1 - node)) {
            client.send("EVAL", "while true do end", 1, "travel:killed");

            Until.isTrue(PATIENCE, "the script is killed", () -> {
                assertThat(other.text("SCRIPT", "KILL")).startsWith("-NOTBUSY");
                return killer.text("SCRIPT", "KILL").equals("OK");
            });
            assertThat(client.read()).asString().contains("SCRIPT KILL");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void theNodeOfAClientCountsAndLogsTheCallsOfItsScript(int node) {
        String text = "for _ = 1, 200 do redis.call('hlen', KEYS[1]) end redis.call('slowlog', 'len')"
                + " redis.pcall('hincrby', KEYS[1], 'f', 'x') return redis.call('command', 'count') > 0";
        try (RespClient client = nodes.client(node)) {
            client.call("CONFIG", "RESETSTAT");
            client.call("CONFIG", "SET", "slowlog-log-slower-than", 0);
            Object reply = client.call("EVAL", text, 1, "travel:counted");
            String log = client.text("SLOWLOG", "GET", 3);
            client.call("CONFIG", "SET", "slowlog-log-slower-than", 10_000);

            assertThat(reply).isEqualTo(1L);
            assertThat(log).containsSubsequence("[EVAL, ", "[command, count]", "[hincrby, travel:counted, f, x]");
            assertThat(client.text("INFO", "all"))
                    .contains("cmdstat_hlen:calls=200,", "keyspace_misses:200\r", "errorstat_ERR:count=1\r");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void eventsAndMessagesOfAScriptComeOnceAndInOrder(int node) {
        String key = "travel:told:" + node;
        String channel = "__keyspace@0__:" + key;
        try (RespClient client = nodes.client(node);
                RespClient subscriber = nodes.client(2)) {
            client.call("CONFIG", "SET", "notify-keyspace-events", "KA");
            subscriber.call("SUBSCRIBE", channel);
            client.call("SET", key, 1);
            client.call("EVAL", "redis.call('incr', KEYS[1]) redis.call('publish', ARGV[1], 'own')", 1, key, channel);
            client.call("DEL", key);
            client.call("CONFIG", "SET", "notify-keyspace-events", "");

            assertThat(Stream.generate(subscriber::read).limit(4).map(message -> ((List<?>) message).getLast()))
                    .map(String::valueOf)
                    .containsExactly("set", "incrby", "own", "del");
        }
    }

    /** Long names make the notifications far larger than the memory of the bus, and of the program. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aScriptThatSpillsSendsAllItsEventsInOrder(int node) {
        String prefix = "travel:many:" + node + ":" + "x".repeat(1_000);
        String channel = "__keyevent@0__:incrby";
        int writes = 25_000;
        try (RespClient client = nodes.client(node);
                RespClient subscriber = nodes.client(2)) {
            client.call("CONFIG", "SET", "notify-keyspace-events", "E$");
            subscriber.call("SUBSCRIBE", channel);
            client.send("EVAL", """
                    for at = 1, ARGV[2] do
                      redis.call('incr', KEYS[1] .. at % 7)
                      if at % 4000 == 0 then redis.call('publish', ARGV[1], 'own') end
                    end
                    """, 1, prefix, channel, writes);

            for (int at = 1; at <= writes; at++) {
                assertThat(((List<?>) Objects.requireNonNull(subscriber.read())).getLast())
                        .hasToString(prefix + at % 7);
                if (at % 4_000 == 0) {
                    assertThat(((List<?>) subscriber.read()).getLast()).hasToString("own");
                }
            }
            client.read();
            assertThat(client.call("CONFIG", "SET", "notify-keyspace-events", ""))
                    .isEqualTo("OK");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aKeyThatAScriptHasReadIsTracked(int node) {
        String key = "travel:tracked:" + node;
        try (RespClient client = nodes.client(node);
                RespClient writer = nodes.client(2)) {
            client.call("HELLO", 3);
            assertThat(client.call("CLIENT", "TRACKING", "ON")).isEqualTo("OK");
            client.call("EVAL", "return redis.call('exists', KEYS[1])", 1, key);
            writer.call("SET", key, 1);

            assertThat(client.read()).asString().contains("invalidate", key);
        }
    }
}
