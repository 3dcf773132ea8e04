package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.Run;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
final class RestoredRulesTest {
    @Test
    void emptyDatabasesGetTheirRulesBackAndTheOthersAreNamed(@TempDir Path folder) {
        String backup = folder.resolve("backup").toString();
        try (RedisNodes old = RedisNodes.start(1, "--partition-by=2=database,3=database");
                RespClient client = old.client(0)) {
            client.call("SELECT", 2);
            client.call("RPUSH", "queue", "job");
            run(old, "backup", "create", backup);
        }
        try (RedisNodes fresh = RedisNodes.start(1, "--partition-by=4=database");
                RespClient client = fresh.client(0)) {
            client.call("SELECT", 3);
            client.call("SET", "in the way", 1);

            assertThat(run(fresh, "restore", backup).err())
                    .contains("database 3 was partitioned by database", "database 4 was partitioned by slot")
                    .doesNotContain("database 2");

            assertThat(run(fresh, "cluster", "database", "2", "-o", "json").out())
                    .containsPattern("partitionBy\": ?\"database");
            client.call("SELECT", 2);
            assertThat(client.text("LPOP", "queue")).isEqualTo("job");
        }
    }

    private static Run run(RedisNodes nodes, String... words) {
        return Run.of(Stream.concat(
                        Stream.of(words),
                        Stream.of("--endpoint=127.0.0.1:" + nodes.node(0).port()))
                .toArray(String[]::new));
    }
}
