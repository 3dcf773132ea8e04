package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.testkit.Until;
import io.dotkv.launcher.RespClient;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The roles that {@code INFO} tells in cluster mode. */
@Tag("integration")
final class ClusterRolesTest {

    @Test
    void stackExchangeRedisIsToldOfOnePrimaryAndOfItsLoss() {
        try (RedisNodes nodes = RedisNodes.start(3, "--redis-cluster")) {
            Until.isTrue(
                    Duration.ofMinutes(1),
                    "all nodes name one primary",
                    () -> primaries(nodes, "SE.Redis").size() == 1);
            assertThat(primaries(nodes, "GlidePy")).hasSize(3);

            int primary = primaries(nodes, "SE.Redis").getFirst();
            try (RespClient listener = nodes.client((primary + 1) % 3)) {
                listener.call("SUBSCRIBE", "__Booksleeve_MasterChanged");
                nodes.node(primary).close();

                assertThat(String.valueOf(listener.read())).contains("__Booksleeve_MasterChanged");
            }
        }
    }

    private static List<Integer> primaries(RedisNodes nodes, String library) {
        return IntStream.range(0, 3)
                .filter(node -> {
                    try (RespClient client = nodes.client(node)) {
                        client.call("CLIENT", "SETINFO", "LIB-NAME", library);
                        return client.text("INFO", "replication").contains("role:master");
                    }
                })
                .boxed()
                .toList();
    }
}
