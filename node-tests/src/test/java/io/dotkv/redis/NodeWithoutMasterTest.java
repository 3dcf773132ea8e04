package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.node.EmbeddedNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that waits for a cluster which does not answer. */
@Tag("integration")
final class NodeWithoutMasterTest {

    @Test
    void itSendsSentinelAndClusterClientsAwayAndAnswersAllOthers(@TempDir Path data) throws IOException {
        try (ServerSocket seed = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                EmbeddedNode node = start(data, seed.getLocalPort());
                RespClient asking = RespClient.to(node.redisPort());
                RespClient lettuce = RespClient.to(node.redisPort());
                RespClient other = RespClient.to(node.redisPort())) {
            asking.send("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster");
            lettuce.send("CLIENT", "SETINFO", "lib-name", "Lettuce");

            assertThat(other.call("CLIENT", "SETINFO", "lib-name", "redis-py")).isEqualTo("OK");
            assertThat(other.text("SENTINEL", "MASTERS")).contains("s_down,o_down,master");
            assertThat(other.text("INFO")).contains("loading:1", "dotkv_home:\r\n");
            assertThat(other.text("CLUSTER", "SLOTS")).startsWith("-CLUSTERDOWN");
            assertThat(other.text("CLUSTER", "INFO")).contains("cluster_state:fail");
            assertThat(other.text("GET", "key")).startsWith("-TRYAGAIN");
            assertThat(asking.rest()).isEmpty();
            assertThat(lettuce.rest()).isEmpty();
        }
    }

    private static EmbeddedNode start(Path data, int seedPort) throws IOException {
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        return EmbeddedNode.start(
                List.of(
                        "--listen=127.0.0.1:" + port,
                        "--redis=127.0.0.1:0",
                        "--redis-cluster",
                        "--name=n1",
                        "--seeds=127.0.0.1:" + seedPort,
                        "--expect=3",
                        "--join-only",
                        "--engine=memory",
                        "--partitions=16",
                        "--data=" + data.resolve("n1")),
                UnaryOperator.identity());
    }
}
