package io.dotkv.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.dotkv.cli.CommandTest;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.Run;
import io.dotkv.launcher.node.SharedNode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Sources that are a cluster, or are found through Sentinel. Key b is in the first half of the slots, and a in the
 * second.
 */
@ExtendWith(SharedNode.class)
final class PrimariesTest extends CommandTest {

    @AutoClose
    private final CannedRedis first = holding("b");

    @AutoClose
    private final CannedRedis second = holding("a");

    @AutoClose
    private RespClient node;

    PrimariesTest() throws IOException {}

    @Override
    public String endpoints() {
        return SharedNode.endpoint().toString();
    }

    @BeforeEach
    void connect() {
        node = SharedNode.redis();
    }

    private static CannedRedis holding(String key) throws IOException {
        return new CannedRedis()
                .on("AUTH secret", "+OK")
                .on("SCAN", "*2 $1 0 *1 $1 " + key)
                .on("TYPE " + key, "+set")
                .on("EXISTS " + key, ":1")
                .on("SCARD", ":1")
                .on("PTTL", ":-1")
                .on("SSCAN", "*2 $1 0 *1 $1 m");
    }

    private static String portOf(CannedRedis server) {
        return server.address().replaceFirst(".*:", "");
    }

    /** The first primary does not know its host. */
    private void splitAt(int slot) {
        for (CannedRedis primary : List.of(first, second)) {
            primary.onText("INFO", "cluster_enabled:1\n# Keyspace\ndb0:keys=1");
            primary.on(
                    "CLUSTER SLOTS",
                    "*2 *3 :" + slot + " :16383 *2 $9 127.0.0.1 :" + portOf(second) + " *3 :0 :" + (slot - 1)
                            + " *2 $-1 :" + portOf(first));
        }
    }

    @Test
    void allPrimariesOfAClusterAreImportedAndCompared() {
        splitAt(8192);
        String url = "redis://:secret@" + first.address() + "/0";
        assertThat(expect(0, "import -o raw", url).out()).isEqualTo("2\n");
        node.call("SADD", "a", "more");
        Run run = Run.of("compare", url, "redis://127.0.0.1:" + node.socket().getPort());
        assertThat(run.err())
                .contains("key a of database 0 differs: its size is 1")
                .hasLineCount(1);
    }

    @Test
    void anImportDuringWhichSlotsMoveIsIncomplete() {
        splitAt(8192);
        second.onText("CLUSTER NODES", "myself,master [9000->-other]");
        assertThat(expect(4, "import", "redis://" + first.address()).err()).contains("are moving", "run it again");
        second.onText("CLUSTER NODES", "myself,master");
        second.breakAt("SCAN 0 MATCH * COUNT 1000", () -> splitAt(9001));
        expect(4, "import", "redis://" + first.address());
        expect(0, "import", "redis://" + first.address());
    }

    @Test
    void aDatabaseThatTheCountsOfADotKvMissIsImported() {
        first.on("SELECT", "+OK").onText("INFO", "server_name:dotkv\n# Keyspace\ndb0:keys=1");
        expect(0, "import --all-databases", "redis://" + first.address());
        node.call("SELECT", "7");
        assertThat(node.call("KEYS", "*")).isEqualTo(List.of("b"));
    }

    @Test
    void twoNodesOfOneClusterAreNotCompared() {
        first.onText("INFO", "run_id:1\ndotkv_cluster:same");
        second.onText("INFO", "run_id:2\ndotkv_cluster:same");
        Run run = Run.of("compare", "--repair", "redis://" + first.address(), "redis://" + second.address());
        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).contains("the same server or cluster");
    }

    @Test
    void theFirstSentinelThatNamesAMasterCounts() throws IOException {
        try (CannedRedis stale = sentinelOf(first);
                CannedRedis current = sentinelOf(second)) {
            first.onText("INFO", "role:slave");
            String url = "redis+sentinel://:secret@" + stale.address() + "," + current.address();
            Run run = Run.withVariables(
                    Map.of("DOTKV_SOURCE_SENTINEL_PASSWORD", "other"),
                    ByteString.EMPTY,
                    "import",
                    "--endpoint=" + endpoints(),
                    url + "/shop");
            assertThat(run.exitCode()).as(run.err()).isZero();
            assertThat(node.call("KEYS", "*")).isEqualTo(List.of("a"));
            assertThat(expect(6, "import", url + "/other").err())
                    .contains("knows no master other")
                    .doesNotContain("secret");
            assertThat(expect(2, "import", url).err()).doesNotContain("secret");
            assertThat(expect(6, "import", "redis://" + current.address()).err())
                    .contains("is a Sentinel");
        }
    }

    private static CannedRedis sentinelOf(CannedRedis master) throws IOException {
        CannedRedis sentinel = new CannedRedis()
                .on("AUTH other", "+OK")
                .on("SENTINEL GET-MASTER-ADDR-BY-NAME other", "*-1")
                .on(
                        "SENTINEL GET-MASTER-ADDR-BY-NAME shop",
                        "*2 $9 127.0.0.1 $" + portOf(master).length() + " " + portOf(master));
        sentinel.onText("INFO", "redis_mode:sentinel");
        return sentinel;
    }
}
