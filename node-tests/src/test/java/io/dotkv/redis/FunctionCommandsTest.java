package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.node.EmbeddedNode;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class FunctionCommandsTest {

    private final RespClient one = RedisNodes.shared().client(0);
    private final RespClient other = RedisNodes.shared().client(1);

    @AfterEach
    void disconnect() {
        one.close();
        other.close();
    }

    private static String library(String name, String function, String body) {
        return "#!lua name=%s\nlocal n = 0 redis.register_function('%s', function(keys, args) %s end)"
                .formatted(name, function, body);
    }

    @Test
    void aChangeThroughOneNodeHoldsOnAnotherAtOnce() {
        assertThat(other.call("FCALL", "add", 0)).isEqualTo("-ERR Function not found");
        assertThat(one.call(
                        "FUNCTION", "LOAD", library("sums", "add", "return redis.call('incrby', keys[1], args[1])")))
                .isEqualTo("sums");
        for (int database = 0; database < 3; database++) {
            other.call("SELECT", database);
            assertThat(other.call("FCALL", "ADD", 1, "function:sum", 5)).isEqualTo(5L);
        }
        assertThat(other.text("FCALL_RO", "add", 1, "function:sum", 5)).contains("with write flag");
        one.send("FUNCTION", "DUMP");
        byte[] dump = ((Reply.Bulk) one.reply()).bytes().array();
        assertThat(one.call("FUNCTION", "DELETE", "sums")).isEqualTo("OK");
        assertThat(other.call("FCALL", "add", 0)).isEqualTo("-ERR Function not found");
        assertThat(one.call("FUNCTION", "RESTORE", dump, "REPLACE")).isEqualTo("OK");
        assertThat(other.call("FCALL", "add", 1, "function:sum", 5)).isEqualTo(10L);
    }

    @Test
    void ofTwoConcurrentLibrariesWithOneFunctionOnlyOneIsStoredAndItKeepsNoState() {
        one.send("FUNCTION", "LOAD", library("left", "same", "n = n + 1 return n"));
        other.send("FUNCTION", "LOAD", library("right", "same", "n = n + 1 return n"));
        assertThat(Stream.of(one, other).map(RespClient::read)).containsOnlyOnce("-ERR Function same already exists");
        assertThat(Stream.of(one, one, other).map(each -> each.call("FCALL", "same", 0)))
                .containsOnly(1L);
    }

    @Test
    void aFunctionThatHasNotWrittenIsKilled() {
        one.call("FUNCTION", "LOAD", library("loops", "loop", "while true do pcall(redis.call, 'ping') end"));
        one.send("FCALL", "loop", 0);
        try (RespClient killer = RedisNodes.shared().client(0)) {
            Until.isTrue(
                    Duration.ofMinutes(1),
                    "the function runs",
                    () -> String.valueOf(killer.call("FUNCTION", "STATS")).contains("loop"));
            assertThat(killer.call("FUNCTION", "KILL")).isEqualTo("OK");
            assertThat(one.read()).isEqualTo("-ERR Script killed by user with FUNCTION KILL...");
            assertThat(killer.text("FUNCTION", "KILL")).startsWith("-NOTBUSY");
        }
    }

    @Test
    void whatCannotBeStoredSaysWhy() {
        for (Charset encoding : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            assertThat(one.text("FUNCTION", "LOAD", "\uFEFF#!lua name=bad\n".getBytes(encoding)))
                    .contains("byte order mark");
        }
        assertThat(one.text("FUNCTION", "LOAD", "return 1")).contains("Missing library metadata");
        assertThat(one.text("FUNCTION", "LOAD", "#!lua name=bad\nreturn 1")).contains("No functions registered");
        assertThat(one.text("FUNCTION", "LOAD", "#!lua name=bad\nredis.call('ping')"))
                .contains("user_function:2", "variable 'call'");
        assertThat(one.text("FUNCTION", "LOAD", library("bad", "f", " ".repeat(300_000))))
                .contains("a library has at most");
        assertThat(one.text("FUNCTION", "RESTORE", "no payload at all")).contains("checksum are wrong");
        one.call("MULTI");
        one.call("FUNCTION", "FLUSH");
        assertThat(one.call("EXEC")).isEqualTo(List.of("-ERR libraries cannot be changed inside a transaction"));
    }

    @Test
    void aFunctionListsTheLibrariesOfTheServerButCannotChangeThem() {
        one.call("FUNCTION", "LOAD", library("patches", "patch", "for name in pairs(cjson) do cjson[name] = 1 end"));

        assertThat(one.text("FCALL", "patch", 0)).contains("Attempt to modify a readonly table");
    }

    @Test
    void aRunBeyondTheThresholdMakesOnlyItsNodeBusyUntilItIsKilled() {
        try (RespClient killer = RedisNodes.shared().client(0)) {
            assertThat(killer.call("CONFIG", "SET", "busy-reply-threshold", 1)).isEqualTo("OK");
            try {
                one.send("EVAL", "while true do redis.call('ping') end", 0);
                Until.isTrue(
                        Duration.ofMinutes(1),
                        "the node is busy",
                        () -> killer.text("PING").startsWith("-BUSY"));

                assertThat(other.call("PING")).isEqualTo("PONG");
                assertThat(killer.text("SCRIPT", "FLUSH")).startsWith("-BUSY");
                assertThat(killer.text("FUNCTION", "LIST")).startsWith("-BUSY");
                assertThat(killer.text("FUNCTION", "STATS")).doesNotContain("BUSY");
                assertThat(killer.text("CONFIG", "GET", "lua-time-limit")).doesNotContain("BUSY");
                assertThat(killer.call("WATCH", "busy")).isEqualTo("OK");
                assertThat(killer.call("UNWATCH")).isEqualTo("OK");
                assertThat(killer.call("MULTI")).isEqualTo("OK");
                assertThat(killer.call("DISCARD")).isEqualTo("OK");
                assertThat(killer.call("RESET")).isEqualTo("RESET");
                assertThat(killer.call("MULTI")).isEqualTo("OK");
                assertThat(killer.text("EXEC")).startsWith("-EXECABORT").contains("BUSY");
                assertThat(killer.call("SCRIPT", "KILL")).isEqualTo("OK");
                assertThat(one.read()).isEqualTo("-ERR Script killed by user with SCRIPT KILL...");
                assertThat(one.call("PING")).isEqualTo("PONG");
            } finally {
                killer.call("CONFIG", "SET", "lua-time-limit", 0);
            }
        }
    }

    @Test
    void aLibrarySurvivesARestart(@TempDir Path data) throws IOException {
        assertThat(afterStart(data, "FUNCTION", "LOAD", library("kept", "twice", "return 2 * args[1]")))
                .isEqualTo("kept");

        assertThat(afterStart(data, "FCALL", "twice", 0, 21)).isEqualTo("42");
    }

    private static String afterStart(Path data, Object... command) throws IOException {
        List<String> options =
                List.of("--name=n1", "--listen=127.0.0.1:0", "--redis=127.0.0.1:0", "--partitions=2", "--data=" + data);
        try (EmbeddedNode node = EmbeddedNode.start(options, UnaryOperator.identity())) {
            Until.isTrue(
                    Duration.ofMinutes(1),
                    "the node serves",
                    () -> node.isReadyWith(Set.of("n1")).toCompletableFuture().join());
            try (RespClient client = RespClient.to(node.redisPort())) {
                return client.text(command);
            }
        }
    }
}
