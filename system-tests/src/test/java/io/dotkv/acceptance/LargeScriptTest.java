package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.launcher.RespClient;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The home n1 is killed while it runs a script that has spilled. */
@Tag("acceptance")
@Nodes(3)
final class LargeScriptTest {
    /** The writes count as more than 16 MiB. At n1 the script then reads until it is killed. */
    private static final String SCRIPT = """
            local run = redis.call('INCR', KEYS[1])
            local value = string.rep('x', 40000)
            for at = 1, 300 do redis.call('HSET', KEYS[2], at, value) end
            while redis.call('INFO', 'server'):find('dotkv_node:n1') do redis.call('EXISTS', 'spilled') end
            return run
            """;

    @Test
    void theScriptRunsOnceAndAnotherClientSeesNoPartOfIt() throws IOException {
        try (RunningCluster cluster =
                        new RunningCluster(3, node -> node.withRedis().start());
                RespClient monitor = cluster.node(2).connectRedis();
                RespClient client = cluster.node(2).connectRedis();
                RespClient other = cluster.node(3).connectRedis()) {
            assertThat(monitor.text("MONITOR")).isEqualTo("OK");
            client.send("EVAL", SCRIPT, 2, "runs", "hash");
            while (!String.valueOf(monitor.read()).contains("\"EXISTS\" \"spilled\"")) {
                Thread.onSpinWait();
            }

            cluster.node(1).kill();

            assertThat(other.call("HLEN", "hash")).isIn(0L, 300L);
            assertThat(client.read()).isEqualTo(1L);
            assertThat(other.text("GET", "runs")).isEqualTo("1");
            assertThat(other.call("HLEN", "hash")).isEqualTo(300L);
        }
    }
}
