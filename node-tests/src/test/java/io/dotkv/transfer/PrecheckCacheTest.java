package io.dotkv.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.dotkv.cli.CommandTest;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.Run;
import io.dotkv.launcher.node.SharedNode;
import io.dotkv.redis.ValkeyServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Holds what {@code dotkv precheck} expects keys to count in a cache against what a node measures. */
@ExtendWith(SharedNode.class)
final class PrecheckCacheTest extends CommandTest {

    /** For each of the databases from 2 on: the number of keys, that of their elements, and the command for one. */
    private static final List<String> SHAPES = List.of(
            "50, 1, 'SET', key, n, 'EX', 9000",
            "1, 1, 'SET', key, string.rep('v', 2000000)",
            "5, 20, 'SADD', key, n",
            "5, 200, 'SADD', key, n",
            "5, 20, 'HSET', key, n, 'value'",
            "5, 200, 'HSET', key, n, 'value'",
            "5, 20, 'ZADD', key, n, n",
            "5, 200, 'ZADD', key, n, n",
            "5, 20, 'RPUSH', key, n",
            "5, 200, 'RPUSH', key, n",
            "5, 20, 'XADD', key, '*', 'n', n",
            "5, 200, 'XADD', key, '*', 'n', n",
            "5, 20, 'HSET', key, n, string.rep('v', 1000)");

    @TempDir
    private Path folder;

    @Override
    public String endpoints() {
        return SharedNode.endpoint().toString();
    }

    private static void fill(RespClient valkey, int database, String shape) {
        String[] parts = shape.split(", ", 3);
        String script = "for k = 1, " + parts[0] + " do local key = 'shop:customer:' .. k; for n = 1, " + parts[1]
                + " do redis.call(" + parts[2] + ") end; redis.call('EXPIRE', key, 9000) end";
        valkey.call("SELECT", database);
        assertThat(valkey.call("EVAL", script, 0)).isNull();
    }

    private static JsonObject precheck(Object... words) {
        Run run = Run.of(
                Stream.concat(Stream.of("precheck", "-ojson"), Stream.of(words).map(String::valueOf))
                        .toArray(String[]::new));
        return JsonParser.parseString(run.out()).getAsJsonObject();
    }

    @Test
    void theEstimateIsAtLeastWhatANodeCountsAndNotMuchMore() throws IOException {
        try (ValkeyServer server = ValkeyServer.start(folder);
                RespClient valkey = server.client();
                RespClient node = SharedNode.redis()) {
            for (int at = 0; at < SHAPES.size(); at++) {
                fill(valkey, 2 + at, SHAPES.get(at));
            }
            valkey.call("SAVE");
            expect(0, "import", folder.resolve("dump.rdb").toString());
            List<JsonObject> results =
                    List.of(precheck("redis://127.0.0.1:" + server.port()), precheck(folder.resolve("dump.rdb")));
            assertThat(results.getFirst().get("options").toString())
                    .as("a long string needs no option")
                    .doesNotContain("--max-value-bytes");
            for (int at = 0; at < SHAPES.size(); at++) {
                long counted = measure(node, 2 + at);
                for (JsonObject result : results) {
                    JsonObject database =
                            result.getAsJsonArray("databases").get(at).getAsJsonObject();
                    assertThat(database.get("cacheBytes").getAsLong())
                            .as(SHAPES.get(at))
                            .isBetween(counted, counted * 4 / 3);
                }
            }
        }
    }

    private static long measure(RespClient node, int database) {
        node.call("SELECT", database);
        node.call("CONFIG", "SET", "maxmemory", "1gb");
        try {
            Until.isTrue("the database is measured", () -> SharedNode.cacheBytes(database) > 0);
            return SharedNode.cacheBytes(database);
        } finally {
            node.call("CONFIG", "SET", "maxmemory", 0);
        }
    }

    @Test
    void aCacheOfSmallElementsGetsTheRoomThatItHasInRedis() throws IOException {
        try (ValkeyServer server =
                        ValkeyServer.start(folder, "--maxmemory", "8mb", "--maxmemory-policy", "volatile-lru");
                RespClient valkey = server.client()) {
            fill(valkey, 0, "200, 400, 'SADD', key, n");
            JsonObject result = precheck("redis://127.0.0.1:" + server.port());
            long present = result.getAsJsonArray("databases")
                    .get(0)
                    .getAsJsonObject()
                    .get("cacheBytes")
                    .getAsLong();
            String size = result.getAsJsonArray("options").get(1).getAsString();
            assertThat(Long.parseLong(size.replaceAll(".*=|mb", "")) << 20).isGreaterThan(3 * present);
        }
    }
}
