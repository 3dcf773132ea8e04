package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.node.SharedNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(SharedNode.class)
@Tag("integration")
class ScriptCommandsTest {

    private static final String UNLOCK =
            "if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end return redis.call('del', KEYS[1])";
    private static final String TAKE_JOB = """
            local job = redis.call('rpoplpush', KEYS[1], KEYS[2])
            local options = cmsgpack.unpack(cmsgpack.pack(cjson.decode(job)))
            redis.call('zadd', KEYS[3], options.at * 0x1000 + 1, options.id)
            return {redis.call('llen', KEYS[2]), redis.call('zscore', KEYS[3], options.id)}
            """;

    private RespClient client;

    @BeforeEach
    void connect() {
        client = SharedNode.redis();
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void onlyTheOwnerReleasesALock(int database) {
        client.call("SELECT", database);
        client.call("SET", "script:lock", "mine", "NX", "PX", 600_000);

        assertThat(client.call("EVAL", UNLOCK, 1, "script:lock", "theirs")).isEqualTo(0L);
        assertThat(client.call("EVAL", UNLOCK, 1, "script:lock", "mine")).isEqualTo(1L);
        assertThat(client.call("EXISTS", "script:lock")).isEqualTo(0L);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "TRYAGAIN busy (x)",
                "UNKNOWN order (17)",
                "TRYAGAIN later",
                "ERR the script has computed for more than 5000 ms"
            })
    void anErrorThatAScriptMakesUpUndoesNothingAndReachesTheClientAsItIs(String error) {
        String script = "redis.call('set', KEYS[1], 1) return redis.error_reply(ARGV[1])";

        assertThat(client.text("EVAL", script, 1, "script:own", error)).isEqualTo("-" + error);
        assertThat(client.call("GETDEL", "script:own")).isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aJobMovesBetweenTheKeysOfATag(int database) {
        client.call("SELECT", database);
        client.call("LPUSH", "{script}:waiting", "{\"id\": 7, \"at\": 1700000000123}");

        assertThat(client.call("EVAL", TAKE_JOB, 3, "{script}:waiting", "{script}:active", "{script}:due"))
                .isEqualTo(List.of(1L, "6963200000503809"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void scriptsThroughSeveralNodesDoNotInterleave(int database) {
        String count = "local n = (redis.call('get', KEYS[1]) or 0) + 1 redis.call('set', KEYS[1], n) return n";
        List<RespClient> clients =
                IntStream.range(0, 3).mapToObj(RedisNodes.shared()::client).toList();
        try {
            clients.forEach(each -> each.call("SELECT", database));
            List<Object> numbers = new ArrayList<>();
            for (int round = 0; round < 4; round++) {
                clients.forEach(each -> each.send("EVAL", count, 1, "script:count"));
                clients.forEach(each -> numbers.add(Objects.requireNonNull(each.read())));
            }

            assertThat(numbers)
                    .containsExactlyInAnyOrder(
                            LongStream.rangeClosed(1, 12).boxed().toArray());
        } finally {
            clients.forEach(RespClient::close);
        }
    }

    @Test
    void twoScriptsThatMeetOnUndeclaredKeysBothSucceed() {
        String crossing = "for _ = 1, 50 do redis.call('get', KEYS[1]) end "
                + "redis.call('incr', ARGV[1]) return redis.call('incr', KEYS[1])";
        try (RespClient one = RedisNodes.shared().client(0);
                RespClient other = RedisNodes.shared().client(1)) {
            one.send("EVAL", crossing, 1, "script:left", "script:right");
            other.send("EVAL", crossing, 1, "script:right", "script:left");

            assertThat(Stream.of(one, other).map(RespClient::read)).containsExactlyInAnyOrder(1L, 2L);
        }
    }

    @Test
    void aPipelineRunsWhatItHasLoadedUntilItFlushes() {
        String sha = "e0e1f9fabfc9d4800c877a703b823ac0578ff8db";
        client.send("SCRIPT", "LOAD", "return 1");
        client.send("EVALSHA", sha.toUpperCase(Locale.ROOT), 0);
        client.send("SCRIPT", "EXISTS", sha, "other");
        client.send("SCRIPT", "FLUSH");
        client.send("EVALSHA", sha, 0);

        assertThat(Stream.generate(client::read).limit(5).toList())
                .isEqualTo(List.of(sha, 1L, List.of(1L, 0L), "OK", "-NOSCRIPT No matching script."));
    }

    @Test
    void aScriptThatOnlyReadsCannotWrite() {
        String write = "return redis.call('set', KEYS[1], 1)";

        assertThat(client.text("EVAL_RO", write, 1, "script:kept")).startsWith("-ERR Write commands are not allowed");
        assertThat(client.text("EVAL", "#!lua flags=no-writes\n" + write, 1, "script:kept"))
                .startsWith("-ERR Write commands are not allowed");
        assertThat(client.call("EVAL_RO", "return redis.call('exists', KEYS[1])", 1, "script:kept"))
                .isEqualTo(0L);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aScriptCanDeclareAndReadANameThatNoKeyCanHave(int database) {
        client.call("SELECT", database);
        String script = "return {redis.call('exists', KEYS[1], KEYS[2]), redis.call('del', KEYS[1]),"
                + " redis.pcall('set', KEYS[1], 1).err}";

        assertThat(client.text("EVAL", script, 3, "", "n".repeat(4_096), "declared"))
                .contains("a key has 1 to 4000 bytes, not 4096");
        assertThat(client.text("EVAL", script, 3, "", "n".repeat(5_000), "declared"))
                .isEqualTo("[0, 0, ERR a key has 1 to 4000 bytes, not 0]");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aScriptCanSelectOnlyItsOwnDatabase(int database) {
        client.call("SELECT", database);
        String script = "return redis.call('select', ARGV[1])";

        assertThat(client.text("EVAL", script, 0, database)).isEqualTo("OK");
        assertThat(client.text("EVAL", script, 0, 2)).startsWith("-ERR a script cannot leave its database");
    }

    @Test
    void whatCannotRunSaysWhy() {
        assertThat(client.text("EVAL", "return (", 0)).startsWith("-ERR Error compiling script");
        assertThat(client.text("SCRIPT", "LOAD", "return (")).startsWith("-ERR Error compiling script");
        assertThat(client.text("EVAL", "return 1", 1)).startsWith("-ERR Number of keys can't be greater");
        assertThat(client.text("EVAL", "#!lua flags=fast\n", 0)).startsWith("-ERR Unexpected flag");
        assertThat(client.text("EVAL", " ".repeat(300_000), 0)).startsWith("-ERR a script has at most");
        assertThat(client.text("EVAL", "redis.call('eval', 'return 1', 0)", 0))
                .startsWith("-ERR This command is not allowed from script");
    }

    @Test
    void aNodeWithoutScriptsRefusesThemAndServesTheRest() {
        try (RedisNodes one = RedisNodes.start(1, "--redis-no-scripts");
                RespClient other = one.client(0)) {
            assertThat(List.of(
                            other.text("EVAL", "return 1", 0),
                            other.text("FCALL", "f", 0),
                            other.text("FUNCTION", "LOAD", "#!lua name=off\n"),
                            other.text("EVALSHA_RO", "unknown", 0),
                            other.text("SCRIPT", "LOAD", "return 1")))
                    .containsOnly("-ERR scripts are switched off on this node by --redis-no-scripts");
            assertThat(other.call("SET", "unscripted", 1)).isEqualTo("OK");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aScriptAddsToAStreamAndConsumesItWithoutBlocking(int database) {
        String consume = """
                local key = KEYS[1]
                redis.call('xgroup', 'create', key, 'g', '$', 'mkstream')
                local id = redis.call('xadd', key, '*', 'job', 'mail')
                local function take() return redis.call('xreadgroup', 'group', 'g', 'c', 'block', 0, 'streams', key, '>') end
                local entry = take()[1][2][1]
                return {entry[1] == id, entry[2], not take(), redis.call('xack', key, 'g', id)}
                """;
        client.call("SELECT", database);
        assertThat(client.call("EVAL", consume, 1, "script:stream"))
                .isEqualTo(List.of(1L, List.of("job", "mail"), 1L, 1L));
        assertThat(client.call("XLEN", "script:stream")).isEqualTo(1L);
    }
}
