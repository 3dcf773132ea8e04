package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.node.SharedNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(SharedNode.class)
@Tag("integration")
class ConnectionCommandsTest {

    private RespClient client;

    @BeforeEach
    void connect() {
        client = SharedNode.redis();
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    @Test
    void aPipelineOfInlineCommandsAndArraysIsAnsweredInOrderUpToQuit() throws IOException {
        client.write("PING\r\necho \"a b\"\n*2\r\n$4\r\nPING\r\n$1\r\nx\r\nQUIT\r\nPING\r\n");

        assertThat(client.rest()).isEqualTo("+PONG\r\n$3\r\na b\r\n$1\r\nx\r\n+OK\r\n");
    }

    @Test
    void helloChoosesTheProtocolAndResetTakesItBack() {
        assertThat(client.text("HELLO", 4)).startsWith("-NOPROTO");
        assertThat(client.text("HELLO", 3, "SETNAME", "a b")).startsWith("-ERR Client names cannot contain");

        client.send("HELLO", 3, "AUTH", "default", "any", "SETNAME", "cart");
        assertThat(((Reply.Items) client.reply()).shape()).isEqualTo(Reply.Shape.MAP);
        assertThat(client.text("CLIENT", "INFO")).contains(" name=cart ", " resp=3 ", " user=default ");

        assertThat(client.call("RESET")).isEqualTo("RESET");
        assertThat(client.text("CLIENT", "INFO")).contains(" name= ", " resp=2 ");
    }

    @Test
    void aNodeWithoutUsersTakesNoPassword() {
        assertThat(client.text("AUTH", "secret")).startsWith("-ERR AUTH <password> called without any password");
        assertThat(client.text("AUTH", "alice", "secret")).startsWith("-WRONGPASS");
        assertThat(client.call("PING")).isEqualTo("PONG");
    }

    @ParameterizedTest
    @ValueSource(strings = {"subscribe", "psubscribe", "blpop"})
    void aClientThatWaitsIsListedWithTheCommandThatItWaitsIn(String command) {
        try (RespClient other = SharedNode.redis()) {
            String id = other.text("CLIENT", "ID");
            other.send(command, "listed", 0);

            Until.isTrue(
                    Duration.ofSeconds(20),
                    "the command is listed",
                    () -> client.text("CLIENT", "LIST", "ID", id).contains(" cmd=" + command + " "));
            assertThat(client.text("CLIENT", "INFO")).contains(" cmd=client|info ");
        }
    }

    @Test
    void aClientListsAndKillsAnother() throws IOException {
        try (RespClient other = SharedNode.redis()) {
            String id = other.text("CLIENT", "ID");
            assertThat(other.call("CLIENT", "SETINFO", "LIB-NAME", "redis-py")).isEqualTo("OK");

            assertThat(client.text("CLIENT", "LIST", "ID", id, 999_999_999))
                    .hasLineCount(1)
                    .contains("id=" + id + " ", " lib-name=redis-py ", " cmd=client|setinfo ");
            assertThat(client.call("CLIENT", "KILL", "ID", id, "TYPE", "pubsub"))
                    .isEqualTo(0L);
            assertThat(client.call("CLIENT", "KILL", "ID", id)).isEqualTo(1L);
            assertThat(other.rest()).isEmpty();
        }
    }

    @Test
    void clientsAreFilteredByAllThatTheirLinesShow() {
        try (RespClient other = SharedNode.redis()) {
            String id = other.text("CLIENT", "ID");
            other.call("CLIENT", "SETNAME", "worker");
            other.call("CLIENT", "CAPA", "redirect");
            other.call("SELECT", 3);
            other.call("WATCH", "a", "b");
            other.call("PSUBSCRIBE", "news.*");

            assertThat(client.text("CLIENT", "LIST", "NAME", "worker", "IP", "127.0.0.1"))
                    .contains(" sub=0 psub=1 ssub=0 watch=2");
            for (String filter : List.of("NAME worker", "DB 3", "FLAGS P", "CAPA r", "TYPE pubsub", "ID " + id)) {
                assertThat(client.text((Object[]) ("CLIENT LIST " + filter).split(" ", -1)))
                        .contains("name=worker");
                assertThat(client.text((Object[]) ("CLIENT LIST NOT-" + filter).split(" ", -1)))
                        .isNotEmpty()
                        .doesNotContain("name=worker");
            }
            assertThat(client.text("CLIENT", "LIST", "ID", id, "IDLE", 1_000)).isEmpty();
            assertThat(client.text("INFO"))
                    .containsPattern("watching_clients:[1-9]")
                    .containsPattern("pubsub_patterns:[1-9]");
        }
    }

    @Test
    void aNodeWithoutADiskPromisesNone() {
        client.call("SET", "unsynced", 1);
        assertThat(client.text("WAITAOF", 0, 1, 0)).isEqualTo("[0, 0]");
        assertThat(client.text("WAITAOF", 1, 0, 0)).contains("appendonly is disabled");
        assertThat(client.text("INFO", "persistence")).contains("aof_enabled:0").doesNotContain("last_save");
    }

    @Test
    void repliesCanBeSkippedAndTurnedOff() throws IOException {
        client.write("CLIENT REPLY SKIP\nECHO a\nECHO b\nCLIENT REPLY OFF\nECHO c\nCLIENT REPLY ON\nQUIT\n");

        assertThat(client.rest()).isEqualTo("$1\r\nb\r\n+OK\r\n+OK\r\n");
    }

    @Test
    void whatIsNotDoneIsAnError() {
        assertThat(client.text("CLIENT", "PAUSE", 1)).startsWith("-ERR unknown subcommand 'PAUSE'");
        assertThat(client.text("CLIENT", "ID", 1)).isEqualTo("-ERR wrong number of arguments for 'client|id' command");
        assertThat(client.text("CONFIG", "SET", "databases", 1)).contains("can't set immutable config");
        assertThat(client.text("CONFIG", "SET", "dir", "/")).startsWith("-ERR Unknown option");
    }

    @Test
    void theNodeDescribesItself() {
        assertThat(client.text("INFO"))
                .contains("redis_version:7.", "tcp_port:" + client.socket().getPort(), "loading:0");
        assertThat(client.text("INFO", "cluster")).isEqualTo("# Cluster\r\ncluster_enabled:0\r\n");
        assertThat(client.call("CONFIG", "GET", "APPENDO*", "databases", "dir"))
                .isEqualTo(List.of("appendonly", "no", "databases", "16"));
        assertThat(client.text("COMMAND", "INFO", "echo", "nothing"))
                .isEqualTo("[[echo, 2, [], 0, 0, 0, [], [], [], []], null]");
        assertThat(client.call("COMMAND", "LIST", "FILTERBY", "PATTERN", "ech*"))
                .isEqualTo(List.of("echo"));
        assertThat(client.text("COMMAND", "GETKEYS", "MSETEX", 2, "a", 1, "b", 2, "NX"))
                .isEqualTo("[a, b]");
        assertThat(client.text("ACL", "CAT", "hyperloglog")).isEqualTo("[pfadd, pfcount, pfmerge]");
        assertThat(client.text("ACL", "WHOAMI")).isEqualTo("default");
        assertThat(client.text("INFO", "server")).contains("\nos:" + System.getProperty("os.name") + " ");
        assertThat(client.text("ROLE")).isEqualTo("[master, 0, []]");
    }
}
